import AlertSending
import Foundation
import ProcessSupport
import TestSupport

/// The installed Alertmanager.
final class AlertmanagerProcess {
    private static let name = "prometheus-alertmanager"
    static let isInstalled = Command.find(name) != nil

    /// An alert as its API shows it.
    struct Alert: Decodable, Equatable {
        struct Status: Decodable, Equatable {
            var state: String
        }

        var labels: [String: String]
        var annotations: [String: String]
        var generatorURL: String
        var status: Status
    }

    let port: Int
    private let folder: ScratchFolder
    private var program: RunningProgram?

    /// - Parameters:
    ///   - webhook: The port of the local server to which Alertmanager sends notifications.
    ///   - security: Alertmanager's web configuration, as YAML.
    init(webhook: Int, security: String = "") throws {
        port = try LoopbackPort.free()
        folder = try ScratchFolder("alertmanager")
        try folder.write(
            """
            route: {receiver: hook, group_by: [alertname], group_wait: 0s, group_interval: 1s}
            receivers:
            - name: hook
              webhook_configs: [{url: "http://127.0.0.1:\(webhook)/"}]

            """,
            to: "alertmanager.yml"
        )
        try folder.write(security, to: "web.yml")
    }

    var log: String { folder.tail(of: "log") }

    func start() throws {
        guard let path = Command.find(Self.name) else {
            throw TestSupportError("\(Self.name) is not installed")
        }
        program = try RunningProgram(
            command: [
                path, "--config.file", folder.file("alertmanager.yml"), "--storage.path",
                folder.file("data"), "--web.listen-address", "127.0.0.1:\(port)",
                "--web.config.file", folder.file("web.yml"), "--cluster.listen-address=",
            ],
            log: folder.file("log")
        )
        try eventually(within: 60, "Alertmanager: \(log)") {
            (try? HTTPConnection(port: port)) != nil
        }
    }

    /// The alerts that fire.
    func alerts() throws -> [Alert] {
        let answer = try HTTPConnection.send(.get("/api/v2/alerts"), port: port)
        return try JSONDecoder().decode([Alert].self, from: Data(answer.body))
    }
}
