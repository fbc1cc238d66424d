/// The steps of a range query, split into pieces at the multiples of a duration.
///
/// A step that falls on such a boundary belongs to the earlier piece, because a step reads the samples before it. For
/// example, the step at midnight belongs to the day that ends there.
struct StepPieces: Sendable, Equatable {
    struct Piece: Sendable, Equatable {
        /// The first and the last step of the query in this piece, in milliseconds.
        var steps: ClosedRange<Int64>
        /// The first and the last step that the query would have in this piece if its range covered the whole piece.
        var whole: ClosedRange<Int64>

        var isWhole: Bool { steps == whole }
    }

    let pieces: [Piece]

    private static let minute: Int64 = 60_000
    static let day = 1440 * minute
    static let usualReach = 120 * minute
    /// The maximum length of a query's range, counted in pieces, because each piece has a fixed cost.
    private static let maximumCount: Int64 = 400
    /// The length in milliseconds of the shortest query range that is cached.
    ///
    /// For a shorter range, a lookup takes about as long as the evaluation.
    private static let shortestKept = 60 * minute
    /// The maximum length of a query's range, counted in pieces, if the pieces are shorter than a day.
    ///
    /// With more pieces, a repeated query would have fewer steps to compute, but more cached results to join. With this
    /// limit, a query over 6, 12 or 24 hours has 24 pieces.
    private static let mostShort: Int64 = 25

    /// Splits a query into the pieces whose results are cached; nil if caching is not worthwhile.
    ///
    /// The duration of the pieces depends on the step and the length of the range, but not on the range's position. So
    /// a query whose range has moved keeps the same piece boundaries.
    static func cached(start: Int64, end: Int64, step: Int64) -> StepPieces? {
        // Do not cache a query whose start is not aligned to its step: its evaluation times differ in each request, so
        // the results would never be reused. Allow an offset that is a multiple of 15 minutes, because Grafana aligns
        // steps to the local day, and time zones differ by such multiples.
        guard start % step % (15 * minute) == 0 else { return nil }
        let durations = [5, 15, 30, 60, 120, 240, 480, 720].map { $0 * minute }
        // `end &- start` can wrap around for extreme times. That is harmless, because the initializer below returns nil
        // for such times, whichever duration is chosen here.
        let duration = durations.first { duration in
            step <= duration / 2 && end &- start <= mostShort * duration
        }
        return StepPieces(
            start: start,
            end: end,
            step: step,
            duration: duration ?? day,
            shortest: shortestKept
        )
    }

    /// Splits the query at UTC day boundaries; nil if it covers no whole piece.
    ///
    /// Reading one day after the other takes less memory than reading all at once.
    ///
    /// - Parameter length: The number of days per piece.
    static func days(start: Int64, end: Int64, step: Int64, length: Int64 = 1) -> StepPieces? {
        StepPieces(start: start, end: end, step: step, duration: length * day, shortest: day / 2)
    }

    /// The minimum length of a piece in days; nil if the times are too large.
    ///
    /// A piece has at least two steps. If `reach` exceeds ``usualReach`` (two hours), a piece is also at least four
    /// times as long as `reach`, so that neighbouring pieces read few of the same samples.
    ///
    /// - Parameter reach: The time span of the samples that one step needs, in milliseconds.
    static func shortestLength(start: Int64, end: Int64, step: Int64, reach: Int64) -> Int64? {
        guard [start, end, step, reach].allSatisfy({ $0.magnitude < 1 << 50 }) else { return nil }
        let duration = max(
            2 * step,
            reach > usualReach ? 4 * reach : day,
            (end - start) / maximumCount + 1
        )
        return (duration + day - 1) / day
    }

    /// Splits the steps into pieces of `duration`, or returns nil if that is not worthwhile.
    ///
    /// Splitting is not worthwhile if the query would cover no piece completely, if a piece would have a single step,
    /// if there would be too many pieces, or if the range is shorter than `shortest`.
    ///
    /// - Precondition: `step` is positive.
    private init?(start: Int64, end: Int64, step: Int64, duration: Int64, shortest: Int64) {
        let sane = Int64.min / 4...Int64.max / 4
        guard step <= duration / 2, sane ~= start, sane ~= end, end - start >= shortest,
            end - start <= duration * Self.maximumCount
        else { return nil }
        var pieces: [Piece] = []
        var first = start
        while first <= end {
            let next = first + (duration - first % duration) % duration
            let last = first + (min(end, next) - first) / step * step
            let whole = first - (first - (next - duration) - 1) / step * step
            pieces.append(
                Piece(
                    steps: first...last,
                    whole: whole...whole + (next - whole) / step * step
                )
            )
            first = last + step
        }
        guard pieces.contains(where: \.isWhole) else { return nil }
        self.pieces = pieces
    }
}
