import ClusterInterface
import ClusterMembership
import Ingestion
import Ruling
import Testing

@testable import Assembly
@testable import ConfigurationText
@testable import Machine
@testable import Settings

@Suite struct ConfigurationTests {
    private let flag = ["--ingester-flush-delay", "1m"]
    private let environment = ["ENGRAM_INGESTER_FLUSH_DELAY": "2m"]
    private let file = "ingester:\n  flushDelay: 3m\n"

    @Test func `flags take precedence over variables, the file and defaults, in this order`()
        throws
    {
        try withFile(file) { path in
            let config = ["--config", path]
            let all = try load(.engram, flag + config, environment: environment)
            #expect(all.settings.roles.ingestion.flushDelay == 60_000)
            #expect(all.sources == ["ingester.flushDelay": .flag("--ingester-flush-delay")])

            let two = try load(.engram, config, environment: environment)
            #expect(two.settings.roles.ingestion.flushDelay == 120_000)
            #expect(
                two.sources["ingester.flushDelay"]
                    == .environment(variable: "ENGRAM_INGESTER_FLUSH_DELAY")
            )

            let one = try load(.engram, config)
            #expect(one.settings.roles.ingestion.flushDelay == 180_000)
            #expect(one.sources["ingester.flushDelay"] == .file(path: path, line: 2))

            let none = try load()
            #expect(none.settings.roles.ingestion.flushDelay == 300_000)
            #expect(none.sources.isEmpty)
        }
    }

    @Test(arguments: [
        ["--http-listen", "127.0.0.1:1234"], ["--http-listen=127.0.0.1:1234"],
    ])
    func `the value of a flag is the next argument, or follows an equals sign`(
        arguments: [String]
    ) throws {
        let listen = try load(.engram, arguments).settings.http.listen
        #expect(listen == NetworkAddress(host: "127.0.0.1", port: 1234))
    }

    @Test func `a value may have commas and equals signs`() throws {
        let directory = try load(.engram, ["--data-directory=/a=b,c"]).settings.roles.directory
        #expect(directory == "/a=b,c")
    }

    @Test func `lists are separated by commas, and may be YAML lists in the file`()
        throws
    {
        let expected = ["promql-duration-expr", "type-and-unit-labels"]
        let text = expected.joined(separator: ",")
        let fromFlag = try load(.engram, ["--limits-promql-features", text])
        #expect(fromFlag.settings.limits.promqlFeatures == expected)
        let fromVariable = try load(environment: ["ENGRAM_LIMITS_PROMQL_FEATURES": text])
        #expect(fromVariable.settings.limits.promqlFeatures == expected)
        for yaml in ["'\(text)'", "[\(text)]", "\n    - \(expected[0])\n    - \(expected[1])"] {
            try withFile("limits:\n  promqlFeatures: \(yaml)\n") { path in
                let settings = try load(.engram, ["--config", path]).settings
                #expect(settings.limits.promqlFeatures == expected, "\(yaml)")
            }
        }
    }

    @Test(arguments: [
        "", "# nothing\n", "---\n", "http:\n", "http:\n  # listen: :1\nlimits: ~\n",
    ])
    func `a file without values changes nothing`(text: String) throws {
        try withFile(text) { path in
            let loaded = try load(.engram, ["--config", path])
            #expect(loaded.effectiveYAML == (try load().effectiveYAML))
            #expect(loaded.sources.isEmpty)
        }
    }

    @Test func `a file may have keys with their full names`() throws {
        try withFile("http.listen: ':1'\nlimits: {lateWindow: 0}\n") { path in
            let settings = try load(.engram, ["--config", path]).settings
            #expect(settings.http.listen == NetworkAddress(host: "", port: 1))
            #expect(settings.limits.lateWindowMilliseconds == 0)
        }
    }

    @Test func `the file and the environment may have keys of other executables`() throws {
        let file = "ingester: {walSync: off}\nstore: {url: 'postgres://db/engram'}\n"
        try withFile(file) { path in
            let loaded = try load(
                .distributor,
                ["--config", path],
                environment: ["ENGRAM_RING_ZONE": "a"]
            )
            #expect(loaded.settings.roles.ingester.walSync == .batch)
            #expect(loaded.settings.ring.zone == "")
            #expect(!loaded.effectiveYAML.contains("walSync"))
        }
    }

    @Test func `executables have different defaults`() throws {
        let engram = try load().settings
        #expect(engram.http.listen.description == "127.0.0.1:9009")
        #expect(engram.store.url == .sqlite(path: "./data/engram.db"))
        #expect(engram.auth.mode == .none)
        #expect(engram.roles.membership.replicationFactor == 1)
        #expect(engram.roles.instanceID == "host-1")
        #expect(engram.http.drainDelay == .zero)
        let ports: [Executable: Int] = [.distributor: 9010, .ingester: 9020, .querier: 9030]
        for (executable, port) in ports {
            let settings = try load(executable, ["--store-url=postgres://db/e"]).settings
            #expect(settings.http.listen == NetworkAddress(host: "", port: port))
            #expect(settings.http.drainDelay == (executable == .ingester ? .zero : .seconds(5)))
            #expect(settings.auth.mode == .header)
            #expect(settings.roles.membership.replicationFactor == 3)
            #expect(settings.rpc.listen.port == 9021)
        }
    }

    @Test(arguments: [
        ("", []), ("*", ["*"]), ("https://Grafana.example", ["https://grafana.example"]),
        ("http://a:3000, http://[::1]:80", ["http://a:3000", "http://[::1]:80"]),
    ])
    func `origins of web pages are read`(text: String, origins: [String]) throws {
        #expect(
            try load(.engram, ["--http-cors-origin=\(text)"]).settings.http.corsOrigins == origins
        )
    }

    @Test(arguments: ["grafana.example", "https://", "https://a/", "https://a.*", "ftp://a"])
    func `what browsers do not send as an origin is refused`(text: String) throws {
        let refused = try refusal(.engram, ["--http-cors-origin=\(text)"])
        #expect(refused.message.contains("expected *, or origins such as https://grafana.example"))
    }

    @Test func `names of the server are read in any case, without a port`() throws {
        let text = "--http-host-names=Metrics.example, *.internal"
        let names = try load(.engram, [text]).settings.http.hostNames
        #expect(names == ["metrics.example", "*.internal"])
        for text in ["metrics.example:9009", "https://a", "a.*"] {
            let refused = try refusal(.querier, ["--http-host-names=\(text)"])
            #expect(refused.message.contains("expected names such as metrics.example"))
        }
    }

    @Test func `links to traces are web pages with a place for the ID`() throws {
        for text in ["", "https://jaeger.example/trace/{trace_id}"] {
            let settings = try load(.engram, ["--ui-trace-link=\(text)"]).settings
            #expect(settings.ui.traceLink == text && settings.ui.isEnabled)
        }
        for text in ["https://jaeger.example", "javascript:{trace_id}"] {
            let refused = try refusal(.engram, ["--ui-trace-link=\(text)"])
            #expect(refused.message.contains("expected a URL with http or https that contains"))
        }
    }

    @Test func `the name of a service in traces has only known places`() throws {
        #expect(try load(.engram, []).settings.ui.traceService == "{app}.{namespace}")
        let ui = try load(.engram, ["--ui-trace-service={workload}", "--ui-notice=A, b"]).settings
            .ui
        #expect(ui.traceService == "{workload}" && ui.notice == "A, b")
        for text in ["", "{pod}.{namespace}", "{app"] {
            let refused = try refusal(.engram, ["--ui-trace-service=\(text)"])
            #expect(refused.message.contains("may contain {app}, {workload} and {namespace}"))
        }
    }

    @Test(arguments: [
        ("--http-listen=127.0.0.1:9009", "http://127.0.0.1:9009"),
        ("--http-listen=:80", "http://10.0.0.7:80"), ("--http-listen=[::1]:80", "http://[::1]:80"),
        ("--http-listen=127.0.0.1:0", ""), ("--ui-enabled=false", ""),
        ("--rules-external-url=", ""),
        ("--rules-external-url=https://a.example", "https://a.example"),
    ])
    func `alerts link to the server itself by default`(argument: String, url: String) throws {
        let key = try #require(ConfigurationKey.all.first { $0.name == "rules.externalURL" })
        #expect(key.property.text(try load(.engram, [argument]).settings) == url)
    }

    @Test func `some defaults depend on other keys`() throws {
        let engram = try load(.engram, ["--data-directory", "/var/lib/engram"]).settings
        #expect(engram.store.url == .sqlite(path: "/var/lib/engram/engram.db"))
        let url = "--store-url=postgres://db/e"
        let wildcard = try load(.ingester, [url, "--rpc-listen=:7000"]).settings
        #expect(wildcard.ring.advertise == NetworkAddress(host: "10.0.0.7", port: 7000))
        let bound = try load(.ingester, [url, "--rpc-listen=192.168.1.2:7000"]).settings
        #expect(bound.ring.advertise == NetworkAddress(host: "192.168.1.2", port: 7000))
        let set = try load(.ingester, [url, "--ring-advertise=ingester-0:9021"]).settings
        #expect(set.ring.advertise == NetworkAddress(host: "ingester-0", port: 9021))
    }

    @Test func `the machine has a name`() {
        let host = HostFacts.current()
        #expect(!host.name.isEmpty)
        #expect(host.address != "127.0.0.1")
    }

    @Test func `a replication factor of two is accepted`() throws {
        let arguments = ["--store-url=postgres://db/e", "--ring-replication-factor=2"]
        #expect(try load(.distributor, arguments).settings.roles.membership.replicationFactor == 2)
    }

    @Test func `help and version work even if other arguments are wrong`() throws {
        let help = try load(.querier, ["--help", "--nonsense"])
        guard case .print(let text) = help.action else {
            Issue.record("help runs the service")
            return
        }
        #expect(text.contains("--querier-lookback-delta DURATION\n"))
        #expect(text.contains("Default: 5m."))
        #expect(!text.contains("--ingester-wal-sync"))
        let version = try load(.querier, ["--version"]).action
        #expect(version == .print("engram-querier \(BuildInformation.summary)\n"))
    }

    @Test func `the help of every executable fits in 80 columns`() {
        for executable in Executable.allCases {
            for line in HelpText.text(for: executable).split(separator: "\n") where line.count > 80
            {
                #expect(line.split(separator: " ").count == 1, "\(executable.name): \(line)")
            }
        }
    }

    @Test func `check-config prints the configuration`() throws {
        let checked = try load(.engram, ["--check-config", "--limits-late-window=0"])
        #expect(checked.action == .print(checked.effectiveYAML))
        #expect(checked.effectiveYAML.contains("  lateWindow: 0  # flag --limits-late-window\n"))
        #expect(try load().action == .run)
    }
}
