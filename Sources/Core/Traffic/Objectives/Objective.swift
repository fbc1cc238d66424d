package import MetricsModel

/// A service level objective: the share of events that has to be good within a period.
package struct Objective: Sendable {
    package let name: String
    package var description = ""
    /// The percentage of events that has to be good; above 0 and below 100.
    package let target: Double
    /// The length of the rolling period in milliseconds; nil if the periods are calendar months.
    package var period: Int64? = 30 * Slots.day
    package var calendar = MonthCalendar.utc
    package let indicator: Indicator
    /// The labels that are added to the objective's series and alerts.
    package var labels = Labels.empty
    /// The window lengths in milliseconds; each gets a burn rate series.
    package var windows: Set<Int64> = [Slots.hour]
    /// Indicators for the windows that are too short for ``indicator``, keyed by the window length in milliseconds.
    ///
    /// Each has the same queries as ``indicator``, with that window as their range.
    package var shortIndicators: [Int64: Indicator] = [:]

    package static let burnRateName = "engram:objective:burn_rate"
    package static let budgetName = "engram:objective:budget_left"
    /// The names of the labels that distinguish the objective's series from each other and from other objectives.
    package static let ownLabels = (
        name: "objective", namespace: "objective_namespace", indicator: "indicator",
        window: "window"
    )
    package static let ownLabelNames = [
        ownLabels.name, ownLabels.namespace, ownLabels.indicator, ownLabels.window,
    ]
    /// The allowed lengths of a period or window, in milliseconds.
    package static let lengths = Slots.minute...366 * Slots.day

    package init(name: String, target: Double, indicator: Indicator) {
        (self.name, self.target, self.indicator) = (name, target, indicator)
    }

    /// The approximate memory size in bytes, including the parsed queries.
    package var memorySize: Int {
        4096 + 2 * description.utf8.count + indicator.memorySize * (1 + shortIndicators.count)
    }

    /// The share of events that may be bad.
    package var allowedRatio: Double { (100 - target) / 100 }

    /// The rolling period that ends at `time` or, for calendar months, the whole month that contains `time`.
    func span(at time: Int64) -> ClosedRange<Int64> {
        period.map { time - $0...time } ?? calendar.span(of: calendar.month(at: time))
    }

    /// The error ratio divided by ``allowedRatio``; nil without events.
    ///
    /// Rounded to nine decimals to hide the floating-point error of a target such as 99.9.
    func burnRate(of events: Events) -> Double? {
        events.errorRatio.map { ($0 / allowedRatio * 1e9).rounded() / 1e9 }
    }

    /// The share of the budget that is left, which may be negative; nil without events.
    func budgetLeft(after events: Events) -> Double? {
        burnRate(of: events).map { ((1 - $0) * 1e9).rounded() / 1e9 }
    }
}
