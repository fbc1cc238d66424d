internal import PromQL

/// Charges the memory of one series' samples while they are decoded, because a few stored bytes can expand to
/// megabytes.
///
/// The memory account is passed to each call instead of being stored, because all threads of a query would otherwise
/// contend for the account's reference count.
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

    /// Releases the charged bytes; a caller that keeps the samples must then charge for them itself.
    @inline(__always)
    func release(from memory: @autoclosure () -> MemoryAccount) {
        if charged > 0 { memory().release(charged) }
    }
}
