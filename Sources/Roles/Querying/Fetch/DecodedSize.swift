internal import PromQL

/// Charges the memory of one series' samples while they are decoded, because a few stored bytes can expand to
/// megabytes.
///
/// It holds no reference to the memory account, because all threads of a query would contend for its reference count.
struct DecodedSize {
    /// The number of bytes that may stay uncharged; small series need no charge, because a thread decodes only one at a
    /// time.
    private static let step = 256 << 10

    private var size = 0
    private var charged = 0

    @inline(__always)
    mutating func grow(
        by bytes: Int,
        in memory: @autoclosure () -> MemoryAccount
    ) throws(MemoryLimitExceeded) {
        size += bytes
        guard size - charged > Self.step else { return }
        try memory().charge(size - charged)
        charged = size
    }

    /// Releases the charged bytes; a caller that keeps the samples charges for them from now on.
    @inline(__always)
    func release(from memory: @autoclosure () -> MemoryAccount) {
        if charged > 0 { memory().release(charged) }
    }
}
