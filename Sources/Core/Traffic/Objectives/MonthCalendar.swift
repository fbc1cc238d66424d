internal import MetricsModel

/// The months of a time zone, numbered as `12 * year + month` with January as month 0.
package struct MonthCalendar: Sendable {
    package let zone: String
    /// Returns the start of a month, in milliseconds since the Unix epoch.
    private let start: @Sendable (_ month: Int64) -> Int64

    package static let utc = MonthCalendar(zone: "UTC") {
        CalendarDate.daysSinceEpoch(year: $0 / 12, month: $0 % 12 + 1, day: 1) * Slots.day
    }

    package init(zone: String, start: @escaping @Sendable (_ month: Int64) -> Int64) {
        (self.zone, self.start) = (zone, start)
    }

    /// Parses a month such as `2026-03` into its number; nil if the text is not a valid month.
    package static func month(named text: String) -> Int64? {
        let parts = text.split(separator: "-", omittingEmptySubsequences: false).map {
            Int64($0) ?? 0
        }
        guard parts.count == 2, (1970...9999).contains(parts[0]), (1...12).contains(parts[1]) else {
            return nil
        }
        return 12 * parts[0] + parts[1] - 1
    }

    static func name(of month: Int64) -> String {
        "\(month / 12)-\(month % 12 < 9 ? "0" : "")\(month % 12 + 1)"
    }

    /// The month to which the events of a sample at `time` belong; a sample exactly at the start of a month belongs to
    /// the previous month.
    func month(at time: Int64) -> Int64 {
        let date = CalendarDate(seconds: (time + Slots.day) / 1000)
        let latest = 12 * date.year + date.month - 1
        return time > start(latest) ? latest : latest - 1
    }

    func span(of month: Int64) -> ClosedRange<Int64> { start(month)...start(month + 1) }
}
