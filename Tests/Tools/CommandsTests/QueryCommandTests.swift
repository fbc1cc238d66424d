import ArgumentParser
import OutgoingHTTP
import QueryClient
import Testing

@testable import Commands

/// What `engram query` sends for its options.
@Suite struct QueryCommandTests {
    private func query(_ arguments: [String]) throws -> Query {
        let command = try EngramCommand.parseAsRoot(
            try EngramCommand.arranged(["query"] + arguments)
        )
        return try #require(command as? QueryCommand).query
    }

    @Test func `options are read in both spellings`() throws {
        let query = try query([
            "--url=http://h:1/p/", "up", "--tenant", "a", "--start=1", "--end", "2", "--step=1m",
            "--explain",
        ])
        #expect(query.expression == "up")
        #expect(query.server == ServerURL("http://h:1/p"))
        #expect(query.tenant == "a")
        #expect(query.time == .range(start: "1", end: "2", step: "1m"))
        #expect(query.explains)
    }

    @Test(arguments: ["-up", "-1", "-histogram_quantile(0.9, x)", "- 5", "up - -1", "a=b", "-http"])
    func `a query may begin with a minus sign`(expression: String) throws {
        #expect(try query([expression]) == Query(expression))
        let timed = try query([expression, "--time", "-5"])
        #expect(timed.expression == expression && timed.time == .instant("-5"))
    }

    @Test(
        arguments: [
            (["--start", "-1h"], .range(start: "996400", end: "1000000", step: "15")),
            (
                ["--start", "now-2h", "--end", "-1h", "--step", "1m"],
                .range(start: "992800", end: "996400", step: "1m")
            ),
            (["--start", "-10s"], .range(start: "999990", end: "1000000", step: "1")),
            (
                ["--start", "1970-01-02", "--end", "1970-01-02T02:00:00+01:00"],
                .range(start: "86400", end: "90000", step: "15")
            ),
            (["--since", "1h"], .range(start: "996400", end: "1000000", step: "15")),
            (["--time", "-1h30m"], .instant("994600")),
        ] as [([String], Query.Time)]
    )
    func `a time may be relative, and end and step have defaults`(
        arguments: [String],
        time: Query.Time
    ) throws {
        let command = try EngramCommand.parseAsRoot(
            try EngramCommand.arranged(["query", "up"] + arguments)
        )
        #expect(try #require(command as? QueryCommand).time.value(now: 1_000_000) == time)
    }

    @Test(arguments: ["-h", "--help"])
    func `help is still shown if it is asked for`(option: String) {
        do {
            var command = try EngramCommand.parseAsRoot(
                try EngramCommand.arranged(["query", "up", option])
            )
            try command.run()
            Issue.record("no help")
        } catch {
            #expect(EngramCommand.exitCode(for: error) == .success)
            #expect(EngramCommand.fullMessage(for: error).contains("-h, --help"))
        }
    }

    @Test(arguments: [
        ([], "Missing expected argument '<expression> ...'"),
        (["a", "b"], "expected one query; put it in quotes"),
        (["a", "--x", "1"], "unknown option --x"),
        (["a", "--time"], "Missing value for '--time"),
        (["a", "--end=1"], "--end and --step need --start"),
        (["a", "--time", "soon"], "--time: \"soon\" is not a time"),
        (["a", "--since", "-1h"], "--since: \"-1h\" is not a duration"),
        (["a", "--since=1h", "--start=1"], "--since cannot be used with --start"),
        (["a", "--start=2", "--end=1"], "--end is before --start"),
        (["a", "--json", "--csv"], "choose one of --pretty, --json and --csv"),
        (["a", "--url=http://h", "--config", "f"], "--url cannot be used with --config"),
        (["a", "--start", "yesterday"], "--start: \"yesterday\" is not a time such as -1h"),
        (
            ["a", "--start=1", "--end=2", "--step=1", "--time=1"],
            "--time cannot be used with --start, --end and --step"
        ),
        (["a", "--url=h"], "--url: \"h\" is not a URL such as http://HOST:PORT"),
        (["a", "--explain=1"], "does not take any value"),
        (["a", "--store-url", "x"], "unknown option --store-url"),
    ])
    func `options that contradict each other are refused`(arguments: [String], text: String) {
        do {
            Issue.record("read as \(try query(arguments))")
        } catch {
            #expect(EngramCommand.exitCode(for: error) == .validationFailure)
            let message = EngramCommand.message(for: error)
            #expect(message.contains(text), "\(message)")
        }
    }
}
