import ClusterInterface
import Foundation
import JSONCoding
import Logging
import Machine
import MetricsModel
import NIOSSL
import OutgoingHTTP
import RuleScripts
import Ruling
import SuiteScheduling
import TestSupport
import Testing

@testable import AlertSending

@Suite(.sideBySide, .timeLimit(.minutes(2))) struct AlertSenderTests {
    /// The year 2100, so that no alert is too old to be sent.
    private static let start: Int64 = 4_102_444_800_000

    private static func wait(_ condition: () -> Bool) async throws {
        while !condition() { try await Task.sleep(for: .milliseconds(10)) }
    }

    /// A rule with one alert, whose evaluations return the notifications to send.
    private struct FiringRule {
        private let group: RuleGroup
        private var state = GroupState()

        private var settings = RulingSettings()

        init(to receivers: AlertSettings = AlertSettings()) throws {
            settings.webhooks = receivers.webhookIDs
            let yaml =
                "groups: [{name: g, rules: [{alert: A, expr: 'vector(1) unless done', "
                + "labels: {a: b}}]}]"
            group = try RuleFile(yaml: yaml).groups[0]
            state.adapt(to: group)
        }

        /// - Parameter isDone: Whether the condition has ended.
        mutating func evaluate(
            at time: Int64,
            isDone: Bool = false
        ) async throws -> [AlertNotification] {
            let series = (
                labels: ["__name__": "done"] as Labels,
                samples: SampleColumns(
                    timestamps: [time],
                    values: [1]
                )
            )
            let tenant = MemoryTenant(isDone ? [series] : [])
            return try await GroupEvaluator(
                evaluator: tenant,
                writer: tenant,
                settings: settings,
                clock: { 0 }
            ).evaluate(group, of: .anonymous, &state, at: time)
        }
    }

    private func withSender(
        _ settings: AlertSettings,
        requests: OutgoingRequests = OutgoingRequests(
            environment: [:],
            silenceLimit: .seconds(60),
            timeLimit: .seconds(60)
        ),
        lookup: ServerLookup = ServerLookup(),
        _ body: (AlertSender) async throws -> Void
    ) async throws {
        let sender = AlertSender(
            settings,
            externalURL: "http://grafana.example",
            requests: requests,
            lookup: lookup,
            lookupInterval: .milliseconds(100),
            logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        )
        try await withThrowingTaskGroup(of: Void.self) { group in
            group.addTask { try await sender.run() }
            defer { group.cancelAll() }
            try await body(sender)
        }
    }

    private func settings(alertmanagers: String...) throws -> AlertSettings {
        var settings = AlertSettings()
        settings.alertmanagers = try alertmanagers.map { try #require(AlertReceiverURL($0)) }
        return settings
    }

    @Test func `each Alertmanager gets every alert, one that is away later`() async throws {
        let (healthy, away) = (try DocumentServer(""), try DocumentServer(""))
        away.answer("busy", status: 503)
        let settings = try settings(
            alertmanagers: "http://127.0.0.1:\(away.port)",
            "http://user:secret@localhost:\(healthy.port)/am/"
        )
        var rule = try FiringRule()
        let alerts = try await rule.evaluate(at: Self.start + 1500)
        try await withSender(settings) { sender in
            sender.sink.send(alerts, of: .example)
            try await Self.wait { healthy.requests == 1 && away.requests >= 2 }
            let body = healthy.lastBody
            for part in [
                #""alertname":"A""#, #""a":"b""#, #""startsAt":"2100-01-01T00:00:01.500Z""#,
                #""endsAt":"2100-01-01T00:04:01.500Z""#,
            ] {
                #expect(body.contains(part), "\(body)")
            }
            #expect(healthy.lastHeaders["authorization"] == "Basic dXNlcjpzZWNyZXQ=")
            let before = away.answer("", status: 200)
            try await Self.wait { away.requests > before }
            #expect(away.lastBody.contains(#""alertname":"A""#))
            #expect(healthy.requests == 1)
        }
    }

    @Test func `a tenant's own Alertmanager gets its alerts and no others`() async throws {
        let (common, own) = (try DocumentServer(""), try DocumentServer(""))
        var settings = try settings(alertmanagers: "http://127.0.0.1:\(common.port)")
        let team = try TenantID("team-with-its-own")
        settings.tenantAlertmanagers[team] = [
            try #require(AlertReceiverURL("http://127.0.0.1:\(own.port)"))
        ]
        var rule = try FiringRule()
        let alerts = try await rule.evaluate(at: Self.start)
        try await withSender(settings) { sender in
            sender.sink.send(alerts, of: RuleGroupKey(tenant: team, namespace: "n", name: "g"))
            try await Self.wait { own.requests > 0 }
            sender.sink.send(alerts, of: .example)
            try await Self.wait { common.requests > 0 }
            #expect([own, common].map(\.requests) == [1, 1])
            #expect(
                [own, common].map { $0.lastHeaders["x-scope-orgid"] } == [
                    team.name, RuleGroupKey.example.tenant.name,
                ]
            )
        }
    }

    @Test(arguments: [
        ("a=http://u:s@x,b=http://u:s@y", "a=http://u:***@x,b=http://u:***@y"), ("a=u:s@x", "***"),
    ])
    func `each URL of a list loses its password`(list: String, expected: String) {
        #expect(AlertReceiverURL.masked(list: list) == expected)
    }

    @Test func `all servers behind a name get every alert, also when it is gone`() async throws {
        let servers = try (0..<3).map { _ in try DocumentServer("") }
        let names = try NameServer(servers: [servers[0].port, servers[1].port])
        let settings = try settings(alertmanagers: "dnssrv+_web._tcp.alertmanager.example")
        let lookup = ServerLookup(nameServerPort: UInt16(names.port))
        var rule = try FiringRule()
        try await withSender(settings, lookup: lookup) { sender in
            sender.sink.send(try await rule.evaluate(at: Self.start), of: .example)
            try await Self.wait { servers.map(\.requests) == [1, 1, 0] }
            names.setServers([])
            // Wait long enough for the sender to look up the name several times.
            try await Task.sleep(for: .milliseconds(500))
            sender.sink.send(try await rule.evaluate(at: Self.start + 100_000), of: .example)
            try await Self.wait { servers.map(\.requests) == [2, 2, 0] }
            // Alerts that the second server has not accepted go to the server that replaces it.
            servers[1].answer("", status: 503)
            sender.sink.send(try await rule.evaluate(at: Self.start + 200_000), of: .example)
            try await Self.wait { servers[0].requests == 3 && servers[1].requests > 2 }
            names.setServers([servers[0].port, servers[2].port])
            try await Self.wait { servers[2].requests > 0 }
            #expect(servers[2].lastBody.contains(#""alertname":"A""#))
        }
    }

    @Test func `alerts wait while a web page answers in the place of an Alertmanager`() async throws
    {
        let server = try DocumentServer("<!doctype html><title>Sign in</title>")
        var rule = try FiringRule()
        try await withSender(try settings(alertmanagers: "http://127.0.0.1:\(server.port)")) {
            sender in
            sender.sink.send(try await rule.evaluate(at: Self.start), of: .example)
            try await Self.wait { sender.failingSince != nil }
            let before = server.answer("")
            try await Self.wait { server.requests > before && sender.failingSince == nil }
            #expect(server.lastBody.contains(#""alertname":"A""#))
        }
    }

    @Test func `alerts wait until a name is found`() async throws {
        let server = try DocumentServer("")
        let names = try NameServer(servers: [])
        let settings = try settings(alertmanagers: "dnssrv+http://_web._tcp.late.example/am")
        let lookup = ServerLookup(nameServerPort: UInt16(names.port))
        var rule = try FiringRule()
        try await withSender(settings, lookup: lookup) { sender in
            sender.sink.send(try await rule.evaluate(at: Self.start), of: .example)
            try await Self.wait { sender.failingSince != nil }
            #expect(server.requests == 0)
            names.setServers([server.port])
            try await Self.wait { server.requests == 1 && sender.failingSince == nil }
        }
    }

    @Test func `a changed token is used, and an unreadable one changes nothing`() async throws {
        let server = try DocumentServer("")
        let file = FileManager.default.temporaryDirectory
            .appending(path: "engram-token-\(UUID().uuidString)")
        defer { try? FileManager.default.removeItem(at: file) }
        var settings = try settings(alertmanagers: "http://127.0.0.1:\(server.port)")
        settings.alertmanagerTokenFile = file.path
        var rule = try FiringRule()
        // The token file is first written as PowerShell would write it, then as an editor would, and is then deleted.
        let texts: [Data?] = [
            "\u{FEFF}first\r\n".data(using: .utf16LittleEndian), Data("second\n".utf8), nil,
        ]
        try await withSender(settings) { sender in
            for (index, text) in texts.enumerated() {
                if let text {
                    try text.write(to: file)
                } else {
                    try FileManager.default.removeItem(at: file)
                }
                sender.sink.send(
                    try await rule.evaluate(at: Self.start + Int64(index) * 100_000),
                    of: .example
                )
                try await Self.wait { server.requests == index + 1 }
                let token = index == 0 ? "first" : "second"
                #expect(server.lastHeaders["authorization"] == "Bearer \(token)")
            }
        }
    }

    @Test(.enabled(if: TestAuthority.unavailableReason == nil, "openssl is not installed"))
    func `new trust roots are not used while the token is invalid`() throws {
        let (authority, other) = (try TestAuthority(), try TestAuthority("other"))
        let token = URL(filePath: authority.trustRoots + ".token")
        try Data("first".utf8).write(to: token)
        var settings = AlertSettings()
        settings.tlsTrustRootsFile = authority.trustRoots
        settings.alertmanagerTokenFile = token.path
        let credentials = AlertCredentials(settings, logger: Logger(label: "test"))
        credentials.refresh()
        let first = credentials.tls.additionalTrustRoots

        try Data(contentsOf: URL(filePath: other.trustRoots))
            .write(to: URL(filePath: authority.trustRoots))
        try Data("two words".utf8).write(to: token)
        credentials.refresh()
        #expect(credentials.tls.additionalTrustRoots == first && credentials.token == "first")

        try Data("second".utf8).write(to: token)
        credentials.refresh()
        #expect(credentials.tls.additionalTrustRoots != first && credentials.token == "second")
        extendLifetime((authority, other))
    }

    private func settings(isWebhook: Bool, _ url: String) throws -> AlertSettings {
        var settings = try settings(alertmanagers: url)
        if isWebhook { (settings.webhooks, settings.alertmanagers) = (settings.alertmanagers, []) }
        return settings
    }

    @Test(arguments: [false, true])
    func `alerts are taken with the head of a response`(isWebhook: Bool) async throws {
        let server = try StallingServer()
        let settings = try settings(isWebhook: isWebhook, "http://127.0.0.1:\(server.port)")
        let patient = OutgoingRequests(
            environment: [:],
            silenceLimit: .seconds(600),
            timeLimit: .seconds(600)
        )
        var rule = try FiringRule(to: settings)
        try await withSender(settings, requests: patient) { sender in
            let now = SystemClock.now()
            sender.sink.send(try await rule.evaluate(at: now), of: .example)
            try await Self.wait { server.requests == 1 }
            sender.sink.send(try await rule.evaluate(at: now + 1000, isDone: true), of: .example)
            try await Self.wait { server.requests == 2 }
            #expect(sender.failingSince == nil)
        }
    }

    @Test(arguments: [false, true])
    func `an error whose body never comes is a failure, and is tried again`(
        isWebhook: Bool
    ) async throws {
        let server = try StallingServer(status: 503)
        let settings = try settings(isWebhook: isWebhook, "http://127.0.0.1:\(server.port)")
        let hasty = OutgoingRequests(environment: [:], silenceLimit: .seconds(1))
        var rule = try FiringRule()
        try await withSender(settings, requests: hasty) { sender in
            sender.sink.send(try await rule.evaluate(at: SystemClock.now()), of: .example)
            try await Self.wait { server.requests >= 2 && sender.failingSince != nil }
        }
    }

    @Test(arguments: [false, true])
    func `requests name Engram, and it is known since when they fail`(isWebhook: Bool) async throws
    {
        let server = try DocumentServer("")
        server.answer("", status: 503)
        var rule = try FiringRule()
        try await withSender(settings(isWebhook: isWebhook, "http://127.0.0.1:\(server.port)")) {
            sender in
            sender.sink.send(try await rule.evaluate(at: SystemClock.now()), of: .example)
            try await Self.wait { sender.failingSince != nil }
            let (since, count) = (sender.failingSince, server.requests)
            try await Self.wait { server.requests > count + 1 }
            #expect(sender.failingSince == since)
            #expect(server.lastHeaders["user-agent"] == "engram/\(BuildInformation.version)")
            server.answer("", status: 200)
            try await Self.wait { sender.failingSince == nil }
        }
    }

    @Test(arguments: [false, true], [302, 307, 413])
    func `an alert that is redirected or too large counts as not delivered`(
        isWebhook: Bool,
        status: Int
    ) async throws {
        let server = try DocumentServer("")
        server.answer("", status: status)
        var rule = try FiringRule()
        try await withSender(settings(isWebhook: isWebhook, "http://127.0.0.1:\(server.port)")) {
            sender in
            sender.sink.send(try await rule.evaluate(at: SystemClock.now()), of: .example)
            try await Self.wait { sender.sink.deliveryError(of: .anonymous) != nil }
            let ending = status == 413 ? "because they were refused" : "status \(status)"
            #expect(sender.sink.deliveryError(of: .anonymous)?.hasSuffix(ending) == true)
        }
    }

    /// The proxy refuses every request, so nothing is sent to the host in the receiver's URL.
    @Test(arguments: [false, true])
    func `requests go through the proxy of the environment`(isWebhook: Bool) async throws {
        let proxy = try DocumentServer("")
        proxy.answer("", status: 403)
        let requests = OutgoingRequests(environment: ["https_proxy": "127.0.0.1:\(proxy.port)"])
        let settings = try settings(isWebhook: isWebhook, "https://receiver.test")
        var rule = try FiringRule()
        // Only the proxy knows the name.
        let lookup = ServerLookup { _ in throw LookupFailure(description: "no such host") }
        try await withSender(settings, requests: requests, lookup: lookup) { sender in
            sender.sink.send(try await rule.evaluate(at: SystemClock.now()), of: .example)
            try await Self.wait { proxy.requests > 0 }
            #expect(proxy.lastHeaders["host"]?.hasPrefix("receiver.test") == true)
        }
    }

    @Test(arguments: ["", "receiver.test"])
    func `an Alertmanager is reached directly if its address or its name is exempt`(
        exception: String
    ) async throws {
        let (proxy, server) = (try DocumentServer(""), try DocumentServer(""))
        let environment = ["http_proxy": "127.0.0.1:\(proxy.port)", "no_proxy": exception]
        var rule = try FiringRule()
        try await withSender(
            settings(alertmanagers: "http://receiver.test:\(server.port)"),
            requests: OutgoingRequests(environment: environment),
            lookup: ServerLookup { _ in ["127.0.0.1"] }
        ) { sender in
            sender.sink.send(try await rule.evaluate(at: Self.start), of: .example)
            try await Self.wait { server.requests == 1 }
            #expect(proxy.requests == 0)
        }
    }

    @Test func `texts with quotes and control characters are valid JSON`() throws {
        let text = "a\"b\\c\n\r\t\u{0}\u{1F}\u{E9}/"
        let bytes = Array(([text: text] as TextMap).json.text().utf8)
        #expect(try JSONDecoder().decode([String: String].self, from: Data(bytes)) == [text: text])
    }

    @Test func `a webhook is told of news only, and told again after a failure`() async throws {
        let server = try DocumentServer("")
        server.answer("", status: 500)
        var settings = AlertSettings()
        let url = try #require(AlertReceiverURL("http://127.0.0.1:\(server.port)/hook?key=1"))
        settings.webhooks = [url]
        var rule = try FiringRule(to: settings)
        try await withSender(settings) { sender in
            let now = SystemClock.now()
            sender.sink.send(try await rule.evaluate(at: now), of: .example)
            try await Self.wait { server.requests >= 2 }
            let before = server.answer("", status: 200)
            try await Self.wait { server.requests > before }
            #expect(server.lastBody.contains(#""status":"firing""#))
            // The same alert again, and then its end.
            let count = server.requests
            sender.sink.send(try await rule.evaluate(at: now + 100_000), of: .example)
            try await Task.sleep(for: .milliseconds(300))
            #expect(server.requests == count)
            sender.sink.send(try await rule.evaluate(at: now + 160_000, isDone: true), of: .example)
            try await Self.wait { server.requests == count + 1 }
            #expect(server.lastBody.contains(#""status":"resolved""#))
            #expect(server.lastHeaders["x-scope-orgid"] == "anonymous")
        }
    }
}

extension RuleGroupKey {
    fileprivate static let example = RuleGroupKey(tenant: .anonymous, namespace: "n", name: "g")
}
