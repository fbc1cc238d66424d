internal import BackgroundWork
internal import Machine
internal import ServiceLifecycle
internal import Settings
internal import Synchronization
internal import Telemetry

/// Prints getting-started instructions once `engram` listens and is ready.
final class Announcement: Service, CustomStringConvertible {
    private let readiness: Readiness
    private let text: @Sendable (_ url: String) -> String
    private let url = Mutex<String?>(nil)

    /// The name of this service in the log.
    var description: String { "announcement" }

    init(readiness: Readiness, text: @escaping @Sendable (_ url: String) -> String) {
        self.readiness = readiness
        self.text = text
    }

    func serverListens(at url: String) { self.url.withLock { $0 = url } }

    func run() async throws {
        var isPrinted = false
        let job = PeriodicJob(every: .milliseconds(50), startsAtOnce: true, on: SystemClock())
        await job.run(until: isPrinted) { [self] in
            guard readiness.isReady, let url = url.withLock({ $0 }) else { return }
            StandardError.write("\n\(text(url))\n\n")
            isPrinted = true
        }
        await GracefulStop.wait()
    }

    /// Returns the getting-started text, whose commands can be pasted unchanged.
    ///
    /// - Parameters:
    ///   - hasPages: Whether the web interface is on.
    ///   - authentication: The authentication that clients have to use.
    ///   - ownTenant: The tenant with the metrics of the process; nil if they are not stored.
    static func firstSteps(
        url: String,
        hasPages: Bool,
        authentication: AuthSettings.Mode,
        ownTenant: String?
    ) -> String {
        let tenant = ownTenant ?? "anonymous"
        // A tenant name may contain shell metacharacters.
        let quoted = tenant.replacing("'", with: #"'\''"#)
        var parts = [hasPages ? "Open \(url) in a browser." : "Engram is ready at \(url)"]
        var (header, sender) = ("", "")
        switch authentication {
        case .none: break
        case .header:
            header = "-H 'X-Scope-OrgID: \(quoted)' "
            sender = "\n        headers: {X-Scope-OrgID: \"\(tenant)\"}"
        case .token:
            header = #"-H "Authorization: Bearer $(cat token)" "#
            sender = "\n        authorization: {credentials_file: token}"
            parts.append(
                """
                  Clients need an access token. Create one, with the flags of this server's store:
                    engram tokens create --tenant '\(quoted)' --scope read,write > token
                """
            )
        }
        if ownTenant != nil {
            parts.append(
                """
                  A first query (Engram stores its own metrics):
                    curl \(header)'\(url)/prometheus/api/v1/query?query=engram_build_info'
                """
            )
        }
        parts.append(
            """
              Prometheus, in prometheus.yml:
                remote_write:
                  - url: \(url)/api/v1/push\(sender)

              OpenTelemetry: export metrics by OTLP/HTTP to \(url)/otlp/v1/metrics

              One sample, as text:
                echo 'hello 1' | curl \(header)--data-binary @- '\(url)/api/v1/import/prometheus'

              To explore generated data instead, stop this server and run: engram demo

              Grafana: add a data source of type Prometheus with the URL \(url)/prometheus
            """
        )
        return parts.joined(separator: "\n\n")
    }
}
