import Glibc
import ProcessSupport
import TestSupport
import Testing

extension IntegrationTests {
    /// What a supervisor and a host expect of a process.
    @Suite struct HostTests {}
}

extension IntegrationTests.HostTests {
    @Test func `on SIGHUP it reloads the limits, and goes on`() throws {
        let folder = try ScratchFolder("limits")
        try folder.write("overrides: {}", to: "limits.yml")
        let engram = try EngramProcess.single([
            "--limits-overrides-file", folder.file("limits.yml"),
            "--limits-overrides-reload-interval", "1h",
        ])
        try folder.write("overrides: {a: {max_series_per_user: 4711}}", to: "limits.yml")
        engram.hangUp()
        try eventually(within: 60, "the new limit") {
            try engram.send(.get("/runtime_config")).text.contains("4711")
        }
        #expect(try engram.stop() == 0)
    }

    @Test func `on one core of several it counts one, and its log has only its own lines`() throws {
        let status = try Command.run(["sh", "-c", "taskset -pc $$"])
        let core = status.split(separator: " ").last?.prefix { $0.isNumber } ?? "0"
        // If the test runs as root, drop the capability to raise thread priorities, which an ordinary user lacks too.
        let limited = ["taskset", "-c", String(core), "nice"]
        let engram = try EngramProcess(
            .querier,
            ["--store-url", "postgres://engram@127.0.0.1:\(try LoopbackPort.free())/engram"],
            prefix: limited + (geteuid() == 0 ? ["setpriv", "--bounding-set", "-sys_nice"] : [])
        )
        try engram.launch()
        try eventually(within: 60, "a server") { engram.wholeLog.contains("listening") }
        #expect(try engram.send(.get("/config")).text.contains("cores: 1\n"))
        #expect(
            engram.wholeLog.split(separator: "\n").allSatisfy { $0.hasPrefix("{") },
            "\(engram.log)"
        )
    }

    @Test func `by default an ingester listens in both address families`() throws {
        let host: IsolatedHost
        do {
            host = try IsolatedHost()
            try Command.run(
                host.prefix + ["ip", "addr", "del", host.address + "/30", "dev", "eth0"]
            )
            try Command.run(
                host.prefix + ["ip", "addr", "add", "fd00::7/64", "dev", "eth0", "nodad"]
            )
        } catch {
            try Test.cancel("the machine allows no IPv6 network of its own: \(error)")
        }
        let folder = try ScratchFolder("families")
        let ingester = try RunningProgram(
            command: host.prefix + [
                try Executable.ingester.path, "--store-url", "postgres://engram@127.0.0.1:1/engram",
                "--rpc-plaintext", "true", "--data-directory", folder.file("data"),
            ],
            log: folder.file("log")
        )
        defer { ingester.killNow() }
        for address in ["127.0.0.1", "[fd00::7]"] {
            try eventually(within: 60, "an answer at \(address)") {
                let curl = ["curl", "-gs", "--noproxy", "*", "http://\(address):9020/config"]
                return (try? Command.run(host.prefix + curl))?.contains("[fd00::7]:9021") == true
            }
        }
        for address in ["127.0.0.1", "fd00::7"] {
            try eventually(within: 60, "the port for calls at \(address)") {
                (try? Command.run(host.prefix + ["bash", "-c", ": <>/dev/tcp/\(address)/9021"]))
                    != nil
            }
        }
    }

    @Test func `a port without a host works on a machine that has only IPv4`() throws {
        let host: IsolatedHost
        do {
            host = try IsolatedHost()
            let setting = "/proc/sys/net/ipv6/conf/eth0/disable_ipv6"
            try Command.run(host.prefix + ["sh", "-c", "echo 1 >\(setting)"])
        } catch {
            try Test.cancel("the machine allows no network of its own: \(error)")
        }
        let folder = try ScratchFolder("version-4")
        func start(at address: String) throws -> RunningProgram {
            try RunningProgram(
                command: host.prefix + [
                    try Executable.engram.path, "--http-listen", address, "--data-directory",
                    folder.file("data"),
                ],
                log: folder.file("log")
            )
        }
        for (address, cause) in [
            ("[fd00::7]:9009", "this machine has no IPv6 network"),
            ("192.0.2.77:9009", "this machine does not have the address"),
        ] {
            let refused = try start(at: address)
            defer { refused.killNow() }
            try eventually(within: 60, "an error about \(address)") {
                try Command.run(["cat", folder.file("log")])
                    .contains("cannot listen on \(address) (http.listen): \(cause)")
            }
        }
        let engram = try start(at: ":9009")
        defer { engram.killNow() }
        try eventually(within: 60, "an answer") {
            let curl = ["curl", "-sf", "--noproxy", "*", "http://\(host.address):9009/ready"]
            return (try? Command.run(host.prefix + curl)) != nil
        }
    }
}
