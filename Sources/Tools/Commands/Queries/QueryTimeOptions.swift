internal import ArgumentParser
internal import BlockInspection
internal import Foundation
internal import Machine
internal import PromQL
internal import QueryClient

/// The options for the time that queries are evaluated at.
struct QueryTimeOptions: ParsableArguments {
    /// Steps of a range at most, unless `--step` is given.
    private static let usualStepCount = 240.0

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("Evaluate at this time.", valueName: "time")
    )
    var time: String?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("Evaluate at each step from this time, such as -1h.", valueName: "time")
    )
    var start: String?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("The time of the last step; now unless given.", valueName: "time")
    )
    var end: String?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp(
            "The time between two steps; 1/240 of the range unless given.",
            valueName: "duration"
        )
    )
    var step: String?

    func validate() throws { _ = try value }

    /// nil if no option is given.
    ///
    /// - Throws: A `ValidationError` if the options contradict each other.
    var value: Query.Time? {
        get throws { try value(now: SystemClock.now() / 1000) }
    }

    /// - Parameter now: Seconds since 1970.
    func value(now: Int64) throws -> Query.Time? {
        guard let start else {
            guard end == nil, step == nil else {
                throw ValidationError("--end and --step need --start")
            }
            return time.map { .instant(Self.absolute($0, now: now)) }
        }
        guard time == nil else {
            throw ValidationError("--time cannot be used with --start, --end and --step")
        }
        let (first, last) = (Self.absolute(start, now: now), Self.absolute(end ?? "now", now: now))
        return .range(start: first, end: last, step: try step ?? Self.usualStep(first, last))
    }

    /// Turns `now`, `-1h`, `now-1h` and a date without a time into seconds since 1970; the server reads other forms.
    private static func absolute(_ text: String, now: Int64) -> String {
        if text == "now" { return "\(now)" }
        let offset = text.trimmingPrefix("now")
        // A number without a unit is a time before 1970.
        if offset.hasPrefix("-"), Double(text) == nil,
            let milliseconds = DurationLiteral.milliseconds(String(offset.dropFirst()))
        {
            return seconds(now * 1000 - milliseconds)
        }
        let isDate = text.wholeMatch(of: /\d{4}-\d\d-\d\d/) != nil
        return isDate ? UTCTime.milliseconds(text).map(seconds) ?? text : text
    }

    private static func seconds(_ milliseconds: Int64) -> String {
        milliseconds % 1000 == 0 ? "\(milliseconds / 1000)" : "\(Double(milliseconds) / 1000)"
    }

    /// Whole seconds.
    private static func usualStep(_ start: String, _ end: String) throws -> String {
        let times = try [start, end].map { text in
            guard let time = UTCTime.milliseconds(text) else {
                throw ValidationError(
                    "\"\(text)\" is not a time such as -1h, 2026-01-31T12:00:00Z or seconds since 1970"
                )
            }
            return Double(time) / 1000
        }
        return "\(max(1, Int64(((times[1] - times[0]) / usualStepCount).rounded(.up))))"
    }
}
