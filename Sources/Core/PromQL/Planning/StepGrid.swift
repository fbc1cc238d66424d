internal import MetricsModel

/// The times at which an expression is evaluated.
struct StepGrid: Hashable {
    /// The time of step 0, in milliseconds.
    let start: Int64
    /// The end of the time range, at or after the last step.
    let end: Int64
    /// The time between steps in milliseconds; 0 for an instant query and for ``first``.
    ///
    /// The grid of a range query or subquery has a positive `step` even if ``count`` is 1.
    let step: Int64
    let count: Int

    /// The grid of a single time.
    private init(time: Int64) {
        start = time
        end = time
        step = 0
        count = 1
    }

    init(_ parameters: QueryParameters) {
        start = parameters.start
        end = parameters.end
        step = parameters.step
        let span = parameters.end.saturatingSubtract(parameters.start)
        count = parameters.isInstant ? 1 : Int((span / parameters.step).saturatingAdd(1))
    }

    /// The multiples of `step` in `(after, through]`; nil if there are none.
    init?(multiplesOf step: Int64, after: Int64, through: Int64) {
        let first = after.flooredDivision(by: step).saturatingAdd(1).saturatingMultiply(step)
        let last = through.flooredDivision(by: step).saturatingMultiply(step)
        guard last >= first else { return nil }
        start = first
        end = through
        self.step = step
        count = Int((last.saturatingSubtract(first) / step).saturatingAdd(1))
    }

    /// The time of a step in milliseconds.
    func time(_ index: Int) -> Int64 { start + Int64(index) * step }

    var last: Int64 { time(count - 1) }

    /// Whether the grid spans a time range rather than a single instant, even if the range contains only one step.
    var isRange: Bool { end > start }

    /// A grid with only the first step.
    var first: StepGrid { StepGrid(time: start) }
}
