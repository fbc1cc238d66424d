internal import ArgumentParser
internal import Machine
internal import QueryClient

/// The options for the time that queries are evaluated at.
struct QueryTimeOptions: ParsableArguments {
    /// The maximum number of steps of a range, unless `--step` is given.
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
        help: ArgumentHelp(
            "Evaluate at each step from this long ago, such as 1h.",
            valueName: "duration"
        )
    )
    var since: String?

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

    /// The evaluation time or range that the options give; nil if none of them is set.
    ///
    /// - Throws: A `ValidationError` if the options contradict each other.
    var value: Query.Time? {
        get throws { try value(now: SystemClock.now() / 1000) }
    }

    /// - Parameter now: The current time in seconds since the Unix epoch.
    func value(now: Int64) throws -> Query.Time? {
        if let since, TimeText.duration(since) == nil {
            throw ValidationError("--since: \"\(since)\" is not a duration such as 1h")
        }
        guard start == nil || since == nil else {
            throw ValidationError("--since cannot be used with --start")
        }
        guard let start = start ?? since.map({ "now-" + $0 }) else {
            guard end == nil, step == nil else {
                throw ValidationError("--end and --step need --start or --since")
            }
            return try time.map { .instant(Self.seconds(try Self.read($0, "--time", now: now))) }
        }
        guard time == nil else {
            throw ValidationError(
                "--time cannot be used with --start, --end and --step, nor with --since"
            )
        }
        let first = try Self.read(start, "--start", now: now)
        let last = try Self.read(end ?? "now", "--end", now: now)
        guard first <= last else { throw ValidationError("--end is before --start") }
        let usualStep = ((Double(last) - Double(first)) / 1000 / Self.usualStepCount).rounded(.up)
        return .range(
            start: Self.seconds(first),
            end: Self.seconds(last),
            step: step ?? "\(max(1, Int64(usualStep)))"
        )
    }

    /// Parses the time given for an option, and returns it in milliseconds since the Unix epoch.
    private static func read(_ text: String, _ option: String, now: Int64) throws -> Int64 {
        guard let time = TimeText.milliseconds(text, now: now * 1000) else {
            throw ValidationError(
                "\(option): \"\(text)\" is not a time such as \(TimeText.examples)"
            )
        }
        return time
    }

    /// Formats a time as Unix seconds for the query API.
    static func seconds(_ milliseconds: Int64) -> String {
        milliseconds % 1000 == 0 ? "\(milliseconds / 1000)" : "\(Double(milliseconds) / 1000)"
    }
}
