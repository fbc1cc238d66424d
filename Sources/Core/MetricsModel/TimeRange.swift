/// A half-open range of time in milliseconds since the Unix epoch: it includes `start` but not `end`.
public struct TimeRange: Sendable, Hashable, Codable {
    public var start: Int64
    public var end: Int64

    /// If `end` is not after `start`, the range is empty.
    public init(start: Int64, end: Int64) {
        self.start = start
        self.end = end
    }

    /// All times except the very last millisecond that 64 bits can express.
    public static let all = TimeRange(start: .min, end: .max)

    public var isEmpty: Bool { end <= start }

    public func contains(_ timestamp: Int64) -> Bool { timestamp >= start && timestamp < end }

    public func overlaps(_ other: TimeRange) -> Bool {
        !isEmpty && !other.isEmpty && start < other.end && other.start < end
    }

    /// The smallest range that includes this range and `other`.
    ///
    /// An empty range adds nothing.
    public func union(_ other: TimeRange) -> TimeRange {
        if isEmpty { return other }
        if other.isEmpty { return self }
        return TimeRange(start: min(start, other.start), end: max(end, other.end))
    }
}
