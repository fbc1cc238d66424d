internal import MetricsModel

/// How much the buckets of classic histograms had to be changed to make them monotonic.
struct MonotonicityFix: Sendable {
    /// The lowest and highest upper bound of a changed bucket.
    var lowestBound: Double
    var highestBound: Double
    /// The largest increase of a count.
    var largestChange: Double
    /// The time of the first step with a change, in milliseconds.
    var firstTime: Int64
    var lastTime: Int64

    func merged(with other: MonotonicityFix) -> MonotonicityFix {
        MonotonicityFix(
            lowestBound: min(lowestBound, other.lowestBound),
            highestBound: max(highestBound, other.highestBound),
            largestChange: max(largestChange, other.largestChange),
            firstTime: min(firstTime, other.firstTime),
            lastTime: max(lastTime, other.lastTime)
        )
    }

    /// The beginning of ``text(count:)``.
    private static let beginning = ", from buckets "

    /// - Parameter count: The number of histograms that were changed.
    func text(count: Int) -> String {
        Self.beginning + "\(FloatText.general(lowestBound)) to \(FloatText.general(highestBound))"
            + ", with a max diff of \(FloatText.twoDigits(largestChange)), over \(count) samples"
            + " from \(CalendarDate.text(milliseconds: firstTime))"
            + " to \(CalendarDate.text(milliseconds: lastTime))"
    }

    /// Returns the part of an info message before the details that ``text(count:)`` appends; nil if the message has no
    /// such details.
    fileprivate static func subject(of info: String) -> String? {
        info.firstRange(of: beginning).map { String(info[..<$0.lowerBound]) }
    }
}

extension QueryResult {
    /// Returns an info message without the step-dependent details of its monotonicity fix; nil if it has no such
    /// details.
    package static func subject(ofInfoWithNumbers info: String) -> String? {
        MonotonicityFix.subject(of: info)
    }
}
