internal import NIOCore

/// The headers and messages that were received for a call, and that its task has not taken yet.
struct Inbox<Reader> {
    /// The maximum number of buffered message bytes.
    ///
    /// At this size, reading from the stream pauses, so that flow control holds back the sender.
    private let capacity: Int

    private var parts = CircularBuffer<RPCCall.Part>()
    private var size = 0
    private var isFull = false
    private var hasEnded = false
    private var reader: Reader?
    /// Why the stream ended; nil if it has not, or ended properly.
    private(set) var error: CallError?

    init(capacity: Int = 1 << 20) { self.capacity = capacity }

    /// Takes the next part, or stores the reader so that it is resumed when a part arrives.
    ///
    /// - Returns: `result` is nil if the reader has to wait. `wasFull` is true if reading from the stream was paused
    ///   because the inbox was full, and the caller now has to resume it.
    mutating func next(
        _ reader: Reader
    ) -> (result: Result<RPCCall.Part?, CallError>?, wasFull: Bool) {
        precondition(self.reader == nil, "two tasks read one call")
        guard let part = parts.popFirst() else {
            if let error { return (.failure(error), false) }
            if hasEnded { return (.success(nil), false) }
            self.reader = reader
            return (nil, false)
        }
        if case .message(let payload) = part { size -= payload.size }
        let wasFull = isFull && size < capacity
        if wasFull { isFull = false }
        return (.success(part), wasFull)
    }

    /// - Returns: The waiting reader to resume with the part; nil if the part is buffered or the stream has ended.
    mutating func receive(_ part: RPCCall.Part) -> Reader? {
        guard !hasEnded else { return nil }
        if let reader = reader.take() { return reader }
        if case .message(let payload) = part { size += payload.size }
        parts.append(part)
        return nil
    }

    /// - Returns: The waiting reader to resume, if any; a reader waits only when no parts are buffered.
    mutating func end(_ error: CallError?) -> Reader? {
        guard !hasEnded else { return nil }
        hasEnded = true
        self.error = error
        return reader.take()
    }

    mutating func hasRoom() -> Bool {
        // After the call has ended, keep reading so that the remaining frames are discarded.
        isFull = size >= capacity && !hasEnded
        return !isFull
    }
}
