import AlertSending
import Foundation
import ProcessSupport
import TestSupport
import Testing

extension IntegrationTests {
    /// Tests the delivery of alerts through a real Alertmanager to a webhook.
    @Suite struct AlertmanagerTests {}
}

extension IntegrationTests.AlertmanagerTests {
    /// - Parameter condition: An expression that is true while the alerts fire.
    private static func rules(_ condition: String) -> String {
        """
        groups:
        - name: g
          interval: 1s
          rules:
          - alert: Down
            expr: label_replace(\(condition), "instance", "a:1", "", "") or
              label_replace(\(condition), "instance", "a:2", "", "")
            labels: {severity: page, place: Köln}
            annotations: {summary: "{{ $labels.instance }} in {{ $externalLabels.region }}"}
        """
    }

    /// A message to a webhook.
    private struct Message: Decodable {
        struct Alert: Decodable, Equatable {
            var status: String
            var labels: [String: String]
            var annotations: [String: String]
            var startsAt: String
            var endsAt: String
            var generatorURL: String
            var fingerprint: String
        }

        var version: String
        var truncatedAlerts: Int
        var status: String
        var groupLabels: [String: String]
        var commonLabels: [String: String]
        var commonAnnotations: [String: String]
        var alerts: [Alert]

        /// The last message that a server got, with sorted alerts; nil before the first.
        static func last(_ server: DocumentServer) throws -> Message? {
            guard server.requests > 0 else { return nil }
            var message = try JSONDecoder().decode(Self.self, from: Data(server.lastBody.utf8))
            message.alerts.sort { $0.fingerprint < $1.fingerprint }
            return message
        }

        /// Everything but the times.
        var text: String {
            let alerts = alerts.map { alert in
                "\(alert.status) \(alert.labels.sorted { $0.key < $1.key }) \(alert.annotations) "
                    + "\(alert.endsAt.hasPrefix("0001")) \(alert.generatorURL) \(alert.fingerprint)"
            }
            return "\(version) \(truncatedAlerts) \(status) \(groupLabels) "
                + "\(commonLabels.sorted { $0.key < $1.key }) \(commonAnnotations) \(alerts)"
        }
    }

    @Test(.enabled(if: AlertmanagerProcess.isInstalled, "Alertmanager is not installed"))
    func `two workers raise one alert, and a webhook gets what Alertmanager sends`() throws {
        let (throughAlertmanager, direct) = (try DocumentServer(""), try DocumentServer(""))
        let alertmanager = try AlertmanagerProcess(webhook: throughAlertmanager.port)
        try alertmanager.start()
        let folder = try ScratchFolder("rules")
        try folder.write(Self.rules("vector(1)"), to: "a.yml")
        // The first Alertmanager does not exist.
        let arguments = [
            "--rules-directory", folder.path, "--rules-alertmanagers",
            "http://127.0.0.1:\(try LoopbackPort.free()),http://localhost:\(alertmanager.port)",
            "--rules-external-labels", "{region: eu, severity: none}",
            "--rules-external-url", "http://grafana.example/x",
        ]
        let workers = [
            try EngramProcess.single(arguments),
            try EngramProcess.single(
                arguments + ["--rules-webhooks", "http://127.0.0.1:\(direct.port)/hook"]
            ),
        ]
        for worker in workers {
            try eventually(within: 60, "alerts: \(worker.log)") {
                (try? worker.metric("engram_rules_alerts_sent_total", where: "localhost")) ?? 0 >= 2
            }
        }
        let alerts = try alertmanager.alerts()
        #expect(alerts.count == 2, "\(alerts)")
        let first = try #require(alerts.first { $0.labels["instance"] == "a:1" })
        #expect(
            first.labels == [
                "alertname": "Down", "instance": "a:1", "severity": "page", "place": "Köln",
                "region": "eu",
            ]
        )
        #expect(first.annotations == ["summary": "a:1 in eu"])
        #expect(
            first.generatorURL.hasPrefix("http://grafana.example/x/graph?g0.expr=label_replace")
        )
        try compare(direct, throughAlertmanager, status: "firing")

        try folder.write(Self.rules("vector(1) > 1"), to: "a.yml")
        try eventually(within: 60, "the end of the alerts: \(alertmanager.log)") {
            try alertmanager.alerts().isEmpty
        }
        try compare(direct, throughAlertmanager, status: "resolved")
        for worker in workers { #expect(try worker.stop() == 0) }
    }

    /// Waits until both webhooks have a message with this status, and compares them.
    private func compare(
        _ left: DocumentServer,
        _ right: DocumentServer,
        status: String
    ) throws {
        for server in [left, right] {
            try eventually(within: 60, "\(status) in \(server.lastBody)") {
                let message = try Message.last(server)
                return message?.status == status && message?.alerts.count == 2
            }
        }
        #expect(try Message.last(left)?.text == Message.last(right)?.text)
    }

    @Test(
        .enabled(if: AlertmanagerProcess.isInstalled, "Alertmanager is not installed"),
        .enabled(if: TestAuthority.unavailableReason == nil, "openssl is not installed")
    )
    func `an Alertmanager with certificates on both sides and a password gets alerts`() throws {
        let authority = try TestAuthority()
        let server = try authority.issue("server", alternativeNames: "DNS:localhost")
        let client = try authority.issue("client")
        let hook = try DocumentServer("")
        // The password is "test".
        let alertmanager = try AlertmanagerProcess(
            webhook: hook.port,
            security: """
                tls_server_config:
                  cert_file: \(server.certificate)
                  key_file: \(server.key)
                  client_auth_type: RequireAndVerifyClientCert
                  client_ca_file: \(authority.trustRoots)
                basic_auth_users:
                  me: $2b$12$hNf2lSsxfm0.i4a.1kVpSOVyBCfIB51VRjgBUyv6kdnyTlgWj81Ay
                """
        )
        try alertmanager.start()
        let folder = try ScratchFolder("rules")
        try folder.write(Self.rules("vector(1)"), to: "a.yml")
        let engram = try EngramProcess.single([
            "--rules-directory", folder.path, "--rules-alertmanagers",
            "https://me:test@localhost:\(alertmanager.port)", "--rules-tls-trust-roots-file",
            authority.trustRoots, "--rules-tls-certificate-file", client.certificate,
            "--rules-tls-key-file", client.key,
        ])
        try eventually(within: 60, "alerts: \(engram.log)") {
            try Message.last(hook)?.alerts.count == 2
        }
        #expect(try engram.stop() == 0)
    }
}
