internal import ClusterInterface
internal import MetricsModel

/// Tracks a client's writes, and decides when each is admitted, sent, completed or failed.
///
/// Sequence numbers only grow, and every write has the same timeout, so that writes are sent and expire in the order of
/// their numbers.
///
/// A `Waiter` stands for the caller that waits for a write's result. Invariant: the waiter of each admitted write is
/// returned exactly once, by the method that ends the write.
struct PushWindow<Waiter> {
    /// The state of the stream.
    enum Link: Equatable {
        /// The stream was never open, or was just lost and is being opened again: writes wait.
        case connecting
        case connected
        /// The server is shutting down: it still answers the writes that were sent, but no new writes are accepted.
        case closing
        /// The stream is lost, and writes fail at once.
        case down(cause: String, wasOpen: Bool)
        /// The stream is being opened again after a failed attempt; writes fail at once until it is open.
        case retrying(cause: String)
        /// The client has been stopped: admitted writes are still sent and answered, but no new writes are accepted.
        case stopped
    }

    private struct Pending {
        var waiter: Waiter
        var tenant: TenantID
        var size: Int
        var deadline: ContinuousClock.Instant
        /// The encoded batch; nil once it has been sent.
        var payload: Payload?
    }

    private(set) var link = Link.connecting
    private(set) var pendingBytes = 0
    private var pending: [UInt64: Pending] = [:]
    private var nextNumber: UInt64 = 0
    private var nextToSend: UInt64 = 0
    /// The lowest sequence number of a pending write; nil if no write is pending.
    private var oldest: UInt64?
    /// Whether a write has timed out and no write has been answered since.
    ///
    /// If so, a new write is admitted only while no other write is pending. That write probes the server.
    private var isOnTrial = false
    private var answeredAt: ContinuousClock.Instant?

    private let peer: String
    private let settings: TransportSettings

    init(peer: String, settings: TransportSettings) {
        self.peer = peer
        self.settings = settings
    }

    var pendingCount: Int { pending.count }

    /// Reserves the sequence number of the next write.
    mutating func takeNumber() -> UInt64 {
        defer { nextNumber += 1 }
        return nextNumber
    }

    /// Returns the error with which a write of this size must be refused at the moment; nil if it can be admitted.
    ///
    /// Writes to an unresponsive server are refused, because each waiting write would hold the memory of its request.
    /// Waiting writes would also use up the distributor's limit on background writes, which are writes that continue
    /// after their request was answered.
    func refusal(
        ofSize size: Int,
        of tenant: TenantID,
        at now: ContinuousClock.Instant
    ) -> (any Error)? {
        switch link {
        case .connecting, .connected: break
        case .down(let cause, _), .retrying(let cause):
            return TransportError.unavailable(peer: peer, cause: cause)
        case .closing: return IngesterError.notAcceptingWrites(state: "leaving")
        case .stopped: return TransportError.stopped(peer: peer)
        }
        if size > settings.maximumMessageSize {
            return TransportError.tooLarge(peer: peer, limit: settings.maximumMessageSize)
        }
        if isSlow(for: tenant, at: now) {
            return TransportError.slow(peer: peer, after: settings.slowAfter)
        }
        if pending.count >= settings.maximumPendingWrites {
            return IngesterError.overloaded(
                what: "unanswered writes to \(peer)",
                limit: settings.maximumPendingWrites
            )
        }
        if pendingBytes + size > settings.maximumPendingBytes {
            return IngesterError.overloaded(
                what: "unanswered bytes to \(peer)",
                limit: settings.maximumPendingBytes
            )
        }
        return nil
    }

    /// Whether to refuse a tenant's write because the server is slow.
    ///
    /// The server is slow if a write has been pending for `slowAfter` or longer. If the server still answers other
    /// writes, only the tenants with such an overdue write are refused, because their writes may be the cause of the
    /// delay.
    private func isSlow(for tenant: TenantID, at now: ContinuousClock.Instant) -> Bool {
        guard let deadline = nextDeadline else { return false }
        let oldDeadline = now - settings.slowAfter + settings.writeTimeout
        guard deadline <= oldDeadline else { return isOnTrial }
        guard !isOnTrial, let answeredAt, now - answeredAt < settings.slowAfter else { return true }
        return pending.values.contains { $0.tenant == tenant && $0.deadline <= oldDeadline }
    }

    /// Admits a write with a sequence number from ``takeNumber()``, after ``refusal(ofSize:of:at:)`` has returned nil.
    mutating func admit(
        _ waiter: Waiter,
        number: UInt64,
        payload: Payload,
        of tenant: TenantID,
        at now: ContinuousClock.Instant
    ) {
        pending[number] = Pending(
            waiter: waiter,
            tenant: tenant,
            size: payload.size,
            deadline: now + settings.writeTimeout,
            payload: payload
        )
        pendingBytes += payload.size
        // This write may have a lower sequence number than one that was admitted before it, because taking a number and
        // being admitted are separate steps.
        nextToSend = min(nextToSend, number)
        oldest = min(oldest ?? number, number)
    }

    /// Whether an admitted write has not been sent yet.
    mutating func hasPayload() -> Bool {
        while nextToSend < nextNumber {
            if pending[nextToSend]?.payload != nil { return true }
            nextToSend += 1
        }
        return false
    }

    /// The next message to send; nil if there is none now.
    mutating func takePayload() -> Payload? {
        guard hasPayload() else { return nil }
        defer {
            pending[nextToSend]?.payload = nil
            nextToSend += 1
        }
        return pending[nextToSend]?.payload
    }

    /// Ends a write that was answered.
    ///
    /// - Returns: The write's waiter; nil if the write has already ended.
    mutating func answered(_ number: UInt64, at now: ContinuousClock.Instant) -> Waiter? {
        (isOnTrial, answeredAt) = (false, now)
        return finish(number)
    }

    /// Removes a pending write, for example because its caller was cancelled.
    ///
    /// - Returns: The write's waiter; nil if the write has already ended.
    mutating func finish(_ number: UInt64) -> Waiter? {
        guard let ended = pending.removeValue(forKey: number) else { return nil }
        pendingBytes -= ended.size
        if number == oldest {
            oldest = pending.isEmpty ? nil : (number..<nextNumber).first { pending[$0] != nil }
        }
        return ended.waiter
    }

    /// Ends the writes that have reached their deadline.
    mutating func expire(at now: ContinuousClock.Instant) -> [Waiter] {
        var expired: [Waiter] = []
        while let oldest, let write = pending[oldest], write.deadline <= now {
            isOnTrial = true
            if let waiter = finish(oldest) { expired.append(waiter) }
        }
        return expired
    }

    /// When the oldest write expires; nil if none is pending.
    var nextDeadline: ContinuousClock.Instant? { oldest.flatMap { pending[$0] }?.deadline }

    /// Starts to open the stream.
    ///
    /// - Returns: false if the client has been stopped.
    mutating func beginConnecting() -> Bool {
        switch link {
        case .stopped: return false
        case .down(let cause, wasOpen: false): link = .retrying(cause: cause)
        case .down, .connecting, .connected, .closing, .retrying: link = .connecting
        }
        return true
    }

    /// Records that the server has accepted the stream.
    mutating func connected() {
        isOnTrial = false
        if link != .stopped { link = .connected }
    }

    /// Ends the writes that were not sent yet, because the server accepts no more.
    mutating func close() -> [Waiter] {
        if link != .stopped { link = .closing }
        let unsent = pending.filter { $0.value.payload != nil }.keys.sorted()
        return unsent.compactMap { finish($0) }
    }

    /// Ends all writes, because the stream is lost.
    mutating func lose(cause: String) -> [Waiter] {
        switch link {
        case .stopped: break
        // A second call updates only the cause.
        case .down(_, let wasOpen): link = .down(cause: cause, wasOpen: wasOpen)
        case .connected, .closing: link = .down(cause: cause, wasOpen: true)
        case .connecting, .retrying: link = .down(cause: cause, wasOpen: false)
        }
        return endAll()
    }

    /// Lets admitted writes finish, and accepts no others.
    mutating func stop() { link = .stopped }

    mutating func endAll() -> [Waiter] {
        defer {
            pending = [:]
            pendingBytes = 0
            nextToSend = nextNumber
            oldest = nil
        }
        return pending.sorted { $0.key < $1.key }.map(\.value.waiter)
    }
}
