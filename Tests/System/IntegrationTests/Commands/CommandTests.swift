import ProcessSupport
import TestSupport
import Testing

extension IntegrationTests {
    @Suite struct CommandTests {}
}

/// The output and the exit status of commands.
extension IntegrationTests.CommandTests {
    @Test(
        arguments: [
            (["--version"], 0, "engram 1."), (["version"], 0, "engram 1."),
            (["migrate", "--version"], 0, "engram 1."), (["--help"], 0, "\n  serve"),
            (["help", "configuration"], 0, "--telemetry-self-monitoring-tenant TENANT"),
            (["--telemetry-log-format", "json", "--check-config"], 0, "logFormat: json"),
            (["ring", "--store-url", "sqlite:/none/engram.db"], 1, "no store at /none/engram.db"),
            (["frobnicate"], 64, "\"frobnicate\" is not a command"),
            (["--limits-late-windwo", "1h"], 64, "did you mean --limits-late-window?"),
            (["migrate", "--ring-zone", "a"], 64, "engram has no flag --ring-zone"),
            (["blocks", "list", "--http-listen", "x"], 78, "http.listen: \"x\" from flag"),
        ] as [([String], Int32, String)]
    )
    func `a command that fails has the right status and message`(
        arguments: [String],
        status: Int32,
        text: String
    ) throws {
        let end = try CommandRun(arguments)
        #expect(end.status == status && end.text.contains(text), "\(end)")
    }

    @Test func `a query names the server that refuses the connection`() throws {
        let address = "127.0.0.1:\(try LoopbackPort.free())"
        let end = try CommandRun(["query", "1", "--url", "http://\(address)"])
        #expect(end.status == 1 && end.text.contains("\(address): connection refused"), "\(end)")
    }

    @Test func `jemalloc allocates memory, with our options`() throws {
        let end = try CommandRun(
            ["--version"],
            environment: ["MALLOC_CONF": "confirm_conf:true"]
        )
        #expect(end.text.contains("global variable malloc_conf): \"thp:always"), "\(end)")
    }

    @Test func `the background thread of jemalloc runs`() throws {
        let engram = try EngramProcess.single()
        #expect(try engram.threadNames().contains("jemalloc_bg_thd"))
    }

    @Test(.enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"))
    func `a server that migrates at its start does not ask for engram migrate`() throws {
        let url = try ThrowawayPostgres.shared.get().freshDatabase()
        let engram = try EngramProcess.single(["--store-url", url])
        #expect(!engram.log.contains("engram migrate"), "\(engram.log)")
    }

    @Test func `converted files of Cortex are a valid configuration`() throws {
        let folder = try ScratchFolder("convert")
        let command =
            ["convert", "--output", folder.path]
            + ["cortex.yaml", "runtime.yaml"].map {
                IntegrationTests.LimitsTests.cortexFile($0)
            }
        let converted = try CommandRun(command)
        #expect(converted.status == 0, "\(converted)")
        #expect(converted.text.contains("has no effect here"), "\(converted)")
        let check = try CommandRun(["--check-config", "--config", folder.file("engram.yaml")])
        #expect(check.status == 0 && check.text.contains("engram-overrides.yaml"), "\(check)")
        let again = try CommandRun(command)
        #expect(again.status == 1 && again.text.contains("engram.yaml exists"), "\(again)")
    }

    @Test func `a new store is migrated, and a running server answers a query`() throws {
        let folder = try ScratchFolder("store")
        let store = ["--data-directory", folder.file("new/data")]
        let migrated = try CommandRun(["migrate"] + store)
        #expect(migrated.status == 0 && migrated.text.contains("has version "), "\(migrated)")
        #expect(try CommandRun(store + ["blocks", "list"]).text.contains("total"))

        let engram = try SharedServers.engram()
        let answer = try CommandRun(["query", "-1 + 3"] + engram.flags)
        #expect(answer.status == 0 && answer.text == "2\n")
    }
}
