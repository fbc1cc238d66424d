import ArgumentParser
import BlockInspection
import CapacityPlanning
import MetricsModel
import TestSupport
import Testing

@testable import Commands

/// How the command line of `engram` is read.
@Suite struct CommandLineTests {
    private func parse<Command: ParsableCommand>(
        _ arguments: [String],
        as type: Command.Type = Command.self
    ) throws -> Command {
        let command = try EngramCommand.parseAsRoot(try EngramCommand.arranged(arguments))
        return try #require(command as? Command, "\(arguments) is \(command)")
    }

    /// The text and the exit status for arguments that run no command.
    private func end(_ arguments: [String]) throws -> (text: String, status: Int32) {
        do {
            var command = try EngramCommand.parseAsRoot(try EngramCommand.arranged(arguments))
            try command.run()
        } catch {
            return (
                EngramCommand.printedMessage(for: error),
                EngramCommand.exitCode(for: error).rawValue
            )
        }
        throw TestError()
    }

    private struct TestError: Error {}

    @Test(arguments: [
        ([], []), (["serve"], []),
        (["--http-listen", ":1"], ["--http-listen=:1"]),
        (["serve", "--http-listen=:1", "--config", "f"], ["--http-listen=:1", "--config=f"]),
        (["--config=f", "serve", "--check-config"], ["--config=f", "--check-config"]),
        (["--limits-late-windoww", "1h"], ["--limits-late-windoww=1h"]),
        (["--late-window", "1h"], ["--late-window", "1h"]),
        (["--http-listen", "--check-config"], ["--http-listen", "--check-config"]),
        (["serve", "x"], ["x"]),
    ])
    func `the server gets the flags of the configuration`(
        arguments: [String],
        flags: [String]
    ) throws {
        #expect(try parse(arguments, as: ServeCommand.self).flags.arguments == flags)
    }

    @Test(arguments: [
        ["--store-url", "x", "ring", "forget", "a", "--force", "--dead-after", "5"],
        ["ring", "--store-url", "x", "forget", "a", "--force", "--dead-after", "5"],
        ["ring", "--force", "--dead-after", "5", "forget", "--store-url=x", "a"],
        ["ring", "forget", "--dead-after=5", "a", "--store-url", "x", "--force"],
    ])
    func `options can be before, between and after the words of a command`(
        arguments: [String]
    ) throws {
        let command = try parse(arguments, as: RingCommand.Forget.self)
        #expect(command.instance == "a" && command.removal.force)
        #expect(command.heartbeat.deadAfter == 5)
        #expect(command.flags.arguments == ["--store-url=x"])
    }

    @Test func `without a subcommand the ring is shown`() throws {
        #expect(try parse(["ring"], as: RingCommand.Show.self).shard.tenant == nil)
        let shown = try parse(
            ["ring", "--tenant", "a", "--replication-factor", "2", "--store-url", "x"],
            as: RingCommand.Show.self
        )
        #expect(shown.shard.tenant == "a" && shown.replication.copies == 2)
        #expect(shown.flags.arguments == ["--store-url=x"])
        let ring = try parse(
            ["ring", "simulate", "--ingesters", "7"],
            as: RingCommand.Simulate.self
        )
        #expect(ring.size.ingesters == 7 && ring.size.zones == 3)
    }

    @Test func `the value of an option may be the name of a subcommand`() throws {
        let command = try parse(
            ["tokens", "--comment", "list", "create", "--tenant", "revoke", "--scope", "read"],
            as: TokensCommand.Create.self
        )
        #expect(command.options.comment == "list" && command.options.tenant == ["revoke"])
    }

    @Test func `a subcommand explains only its own options`() throws {
        for arguments in [["help", "ring", "simulate"], ["ring", "simulate", "--help"]] {
            let end = try end(arguments)
            #expect(
                end.status == 0 && end.text.contains("USAGE: engram ring simulate"),
                "\(end.text)"
            )
            #expect(end.text.contains("--zones") && !end.text.contains("--force"), "\(end.text)")
        }
    }

    @Test func `tenants overrides reads all its arguments, and a comment may begin with a dash`()
        throws
    {
        let command = try parse(
            [
                "tenants", "--store-url", "x", "overrides", "--comment", "-5 %", "set", "t", "{}",
                "--author", "me",
            ],
            as: OverridesCommand.Set.self
        )
        #expect(
            command.flags.arguments == ["--store-url=x"] && command.tenant == "t"
                && command.limits == "{}"
        )
        #expect(command.note.comment == "-5 %" && command.note.author == "me")
        let back = try parse(
            ["tenants", "overrides", "rollback", "t", "--version", "3"],
            as: OverridesCommand.Rollback.self
        )
        #expect(back.target.version == 3)
    }

    @Test func `blocks are selected by tenant, ID and time`() throws {
        let command = try parse(
            [
                "blocks", "dump", "--tenant", "t", "--store-url", "sqlite:x",
                "--from=2023-11-14T22:13:20Z", "--to", "1700000001.5", "--directory", "--json",
                "--block=00AB",
            ],
            as: BlocksCommand.Dump.self
        )
        #expect(command.content.directory && command.format.json)
        #expect(
            command.selection.selector.tenant?.name == "t"
                && command.selection.selector.block == "00ab"
        )
        #expect(command.selection.selector.range.start == 1_700_000_000_000)
        #expect(command.selection.selector.range.end == 1_700_000_001_500)
        #expect(
            try parse(["blocks", "list", "--from", "-1"], as: BlocksCommand.List.self).selection
                .from == -1000
        )
    }

    @Test(arguments: ["-1h", "now-1h"])
    func `all commands read a time in the same way`(time: String) throws {
        let starts = [
            try parse(["blocks", "list", "--from", time], as: BlocksCommand.List.self).selection
                .selector.range.start,
            try parse(["blocks", "list", "--since", "1h"], as: BlocksCommand.List.self).selection
                .selector.range.start,
            try parse(["rules", "backfill", "f", "--start", time], as: RulesCommand.Backfill.self)
                .times.lowerBound,
            try parse(["rules", "backfill", "f", "--since", "1h"], as: RulesCommand.Backfill.self)
                .times.lowerBound,
        ]
        let now = try TimeText.time("now")
        #expect(starts.allSatisfy { 3_600_000..<4_200_000 ~= now - $0 }, "\(starts)")
    }

    @Test func `help goes down to a subcommand`() throws {
        #expect(try end(["help", "rules", "push"]).text.contains("USAGE: engram rules push"))
    }

    @Test func `a noun follows its number`() {
        #expect([0, 1, 2].map { $0.of("block") } == ["0 blocks", "1 block", "2 blocks"])
    }

    @Test func `capacity uses the given numbers, and defaults for the rest`() throws {
        let command = try parse(
            ["capacity", "--series", "1e6", "--series=2000000", "--shard-size", "6"],
            as: CapacityCommand.self
        )
        #expect(command.loads.map(\.activeSeries) == [1e6, 2e6])
        #expect(command.loads.allSatisfy { $0.shardSize == 6 && $0.scrapeInterval == 15 })
        #expect(try parse(["capacity"], as: CapacityCommand.self).loads.count == 5)
    }

    @Test(arguments: [
        (
            ["frobnicate"],
            "\"frobnicate\" is not a command; commands are serve, demo, query, services, objectives, status, "
        ),
        (["--config", "f", "frobnicate"], "\"frobnicate\" is not a command; commands are serve, "),
        (["help", "x"], "\"x\" is not a command; commands are serve, "),
        (["ring", "x"], "\"x\" is not a command; commands are show, forget, clear and simulate"),
        (["ring", "forget"], "Missing expected argument '<instance>'"),
        (["ring", "forget", "a"], "forget needs --replication-factor N or --force"),
        (["ring", "--zones", "0"], "--zones needs a number from 1 to "),
        (["ring", "--zones"], "Missing value for '--zones"),
        (["qurey"], "\"qurey\" is not a command; did you mean query?"),
        (["rules", "chek", "x"], "\"chek\" is not a command; did you mean check?"),
        (["alerts"], "\"alerts\" is not a command; did you mean status alerts?"),
        (["tokens", "list", "--url", "http://h"], "tokens works on the store, not on a server"),
        (["rules", "backfill", "f"], "backfill needs either --start TIME or --since DURATION"),
        (["blocks", "list", "--since=1h", "--from=1"], "--since cannot be used with --from"),
        (["tenants", "x", "show", "t"], "\"x\" is not a command; commands are list and overrides"),
        (["tenants", "overrides", "x", "t"], "\"x\" is not a command; commands are show, set, "),
        (["tenants", "overrides", "set", "t"], "Missing expected argument '<limits>'"),
        (["tenants", "overrides", "show", "t", "u"], "Unexpected argument 'u'"),
        (["tenants", "overrides", "rollback", "t"], "rollback needs --version N"),
        (
            ["tokens", "make"],
            "\"make\" is not a command; commands are create, list, revoke and explain"
        ),
        (["tokens", "create", "--scope", "read"], "either --tenant TENANT or --all-tenants"),
        (
            ["tokens", "create", "--scope", "read", "--tenant", "a", "--all-tenants"],
            "either --tenant TENANT or --all-tenants"
        ),
        (["tokens", "create", "--tenant", "a"], "create needs --scope SCOPE"),
        (
            ["tokens", "create", "--tenant", "a", "--scope", "read,all"],
            "\"all\" is not a scope; scopes are write, read, rules, admin"
        ),
        (["tokens", "create", "--scope", "read", "--tenant", "a/b"], "--tenant: tenant ID "),
        (
            [
                "tokens", "create", "--scope", "read", "--tenant", "a", "--selector",
                "{team=",
            ],
            "--selector: "
        ),
        (
            [
                "tokens", "create", "--scope", "read,write", "--tenant", "a", "--selector",
                "{team=\"a\"}",
            ],
            "--selector limits what is read, so the only scope can be read"
        ),
        (
            ["tokens", "create", "--scope", "read", "--tenant", "a", "--expires-in", "soon"],
            "--expires-in: \"soon\" is not a duration such as 90d"
        ),
        (["import"], "Missing expected argument '<source>'"),
        (["import", "x", "--add-label", "a"], "--add-label: \"a\" is not NAME=VALUE"),
        (["import", "x", "--drop-label", "a,b"], "--drop-label needs the name of one label"),
        (["import", "x", "--match", "a{"], "is invalid for '--match"),
        (["import", "x", "--start", "now", "--end", "-1h"], "--end is before --start"),
        (["import", "x", "--url", "http://127.0.0.1:1"], "import works on the store"),
        (["tokens", "revoke"], "Missing expected argument '<id>'"),
        (
            ["blocks"],
            "blocks needs a command; commands are list, verify, dump, move, move-back, sweep, drop, recover and take-over"
        ),
        (
            ["blocks", "look"],
            "\"look\" is not a command; commands are list, verify, dump, move, move-back, sweep, drop, recover and take-over"
        ),
        (["blocks", "move-back", "--tenant", "a"], "work on all blocks"),
        (["blocks", "list", "--tenant"], "Missing value for '--tenant"),
        (["blocks", "list", "--tenant", ""], "The value '' is invalid for '--tenant"),
        (["blocks", "list", "--block", "xyz"], "--block: \"xyz\" is not hexadecimal"),
        (["blocks", "verify", "--from", "never"], "The value 'never' is invalid for '--from"),
        (["blocks", "verify", "--json"], "verify has no option --json"),
        (["capacity", "--series", "0"], "--series needs a number from 1 to 1000000000000"),
        (["capacity", "--store-url", "x"], "'--store-url=x'"),
        (["ring", "--frobnicate"], "Unknown option '--frobnicate'"),
        (["parse", "--features", "x"], "\"x\" is not a feature; features are promql-binop-fill"),
        (["test-promql"], "Missing expected argument '<files> ...'"),
        (["test-promql", "--storage", "x", "f"], "expected memory, head, blocks or split"),
    ])
    func `a wrong command line is refused with status 64`(
        arguments: [String],
        text: String
    ) throws {
        let end = try end(arguments)
        #expect(end.text.hasPrefix("Error: ") && end.text.contains(text), "\(end.text)")
        #expect(end.status == 64)
    }

    @Test(arguments: [["--help"], ["-h"], ["help"], ["--http-listen", ":1", "--help"]])
    func `the help fits on a screen and lists the commands`(arguments: [String]) throws {
        let end = try end(arguments)
        #expect(end.status == 0)
        let lines = end.text.split(separator: "\n", omittingEmptySubsequences: false)
        #expect(lines.count <= 24)
        #expect(lines.allSatisfy { $0.count <= 80 }, "\(end.text)")
        #expect(lines[1].hasPrefix("  serve "))
        #expect(lines[0].hasSuffix("help configuration") && lines[0].contains("version"))
    }

    @Test(
        arguments: EngramCommand.configuration.subcommands.compactMap {
            $0.configuration.commandName
        }
    )
    func `each command explains itself`(name: String) throws {
        for arguments in [["help", name], [name, "--help"]] {
            let end = try end(arguments)
            #expect(end.status == 0)
            #expect(end.text.contains("USAGE: engram "), "\(end.text)")
            #expect(end.text.contains(name), "\(end.text)")
        }
    }

    /// This test has its own process, because the parser stays in completion mode, which would change all help texts.
    @Test(arguments: Effort.quick(["zsh"], thorough: ["bash", "zsh", "fish"]))
    func `completion scripts have the commands and the keys`(shell: String) async {
        await #expect(processExitsWith: .success) { [shell = shell as String] in
            let script = try CommandLineTests().end(["--generate-completion-script", shell])
            #expect(script.status == 0)
            for word in ["test-promql", "http-listen", "limits-late-window", "dead-after"] {
                #expect(script.text.contains(word), "\(shell) does not know \(word)")
            }
            #expect(!script.text.contains("section-some-key"))
            #expect(!script.text.contains("help help"), "a command is there twice")
        }
    }

    @Test func `the help of every command fits in 80 columns`() {
        var commands: [any ParsableCommand.Type] = EngramCommand.configuration.subcommands
        while let command = commands.popLast() {
            commands += command.configuration.subcommands
            // Without `columns`, the parser would use the width of the terminal that runs the test.
            let help = EngramCommand.helpMessage(for: command, includeHidden: false, columns: 80)
            for line in UsageText.wrapped(in: help).split(separator: "\n") where line.count > 80 {
                #expect(line.split(separator: " ").count == 1, "\(command): \(line)")
            }
        }
    }

    @Test func `a long usage line is wrapped between options`() throws {
        let usage = """
            USAGE: engram migrate [--config <file>] [--check-config]
                       [--section-some-key <value> ...]
            """
        let text = try end(["help", "migrate"]).text
        #expect(text.contains(usage), "\(text)")
    }

    @Test func `no help text is wrapped twice`() {
        var commands: [any ParsableCommand.Type] = [EngramCommand.self]
        while let command = commands.popLast() {
            commands += command.configuration.subcommands
            for line in command.configuration.discussion.split(separator: "\n") {
                // Indented lines are examples or tables, which have to fit. The parser wraps the rest.
                let isWhole =
                    line.hasPrefix(" ")
                    ? line.count < 80 : line.hasSuffix(".") || line.hasSuffix(":")
                #expect(isWhole, "\(command): \(line)")
            }
        }
    }

    @Test(arguments: [("90", "14"), ("1m30s", "14d")])
    func `capacity takes numbers and durations`(interval: String, retention: String) throws {
        let command = try parse(
            ["capacity", "--interval", interval, "--retention", retention],
            as: CapacityCommand.self
        )
        #expect(command.interval == 90)
        #expect(command.retention == 14)
    }
}
