/// Matches a pattern with gaps (`.*` or `.+`) against bytes without copying them.
///
/// The ``PatternMemory`` passed to `init` owns the memory that the matcher points to.
struct GapMatcher: BitwiseCopyable {
    private let first: LiteralBytes
    private let last: LiteralBytes
    /// The literals except the first and the last one.
    private let inner: UnsafeBufferPointer<LiteralBytes>
    /// The minimum length of each gap in bytes.
    private let gaps: UnsafeBufferPointer<Int>

    /// - Parameter shape: The analysed pattern, which must have at least one gap.
    init(_ shape: PatternShape, in memory: PatternMemory) {
        let literals = shape.literals.map { LiteralBytes($0, in: memory) }
        precondition(literals.count == shape.gaps.count + 1 && literals.count > 1)
        first = literals[0]
        last = literals[literals.count - 1]
        inner = memory.copy(Array(literals[1..<literals.count - 1]))
        gaps = memory.copy(shape.gaps)
    }

    /// Whether the whole text matches.
    ///
    /// Each inner literal is matched at its earliest possible position, because a later position would leave less room
    /// for the literals after it.
    @inline(__always)
    func matches(_ text: UnsafeBufferPointer<UInt8>) -> Bool {
        let end = text.count - last.size
        var position = first.size
        guard position <= end, first.stands(in: text, at: 0), last.stands(in: text, at: end) else {
            return false
        }
        for index in inner.indices {
            let start = position + gaps[index]
            guard start <= end, let found = inner[index].firstOffset(in: text, within: start..<end)
            else { return false }
            position = found + inner[index].size
        }
        return end - position >= gaps[inner.count]
    }
}
