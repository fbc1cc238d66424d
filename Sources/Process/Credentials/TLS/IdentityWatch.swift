internal import BackgroundWork
package import ClusterTransport
internal import CoreMetrics
package import Logging
internal import Machine
internal import MetricsModel
internal import ServiceLifecycle
internal import Telemetry

/// Checks the TLS files regularly, loads them when they have changed, and warns before a certificate expires.
package struct IdentityWatch: Service {
    let identity: TransportIdentity
    let logger: Logger

    /// The time between checks; it is short so that a new certificate is soon in use, and the check is cheap.
    static let interval = Duration.seconds(3)
    private static let reminderInterval = Duration.seconds(86_400)

    package init(identity: TransportIdentity, logger: Logger) {
        self.identity = identity
        self.logger = logger
    }

    func run() async throws {
        let isRPC = identity.purpose == .rpc
        let failures = Counter(
            label: isRPC
                ? "engram_rpc_tls_reload_failures_total" : "engram_http_tls_reload_failures_total",
            help: isRPC
                ? "Changed TLS files that were refused; the certificate before them stays in use."
                : "Changed TLS files of the HTTP server that were refused; the certificate before them stays in use."
        )
        let notAfter = Gauge(
            label: isRPC
                ? "engram_rpc_tls_certificate_not_after_seconds"
                : "engram_http_tls_certificate_not_after_seconds",
            help: isRPC
                ? "Time at which the certificate chain in use expires, in seconds since 1970."
                : "Time at which the certificate chain of the HTTP server expires, in seconds since 1970."
        )
        failures.increment(by: 0)
        notAfter.record(identity.notAfter)
        logger.info("TLS is on", metadata: metadata)
        var reminders: [String: Reminder] = [:]
        await PeriodicJob(every: Self.interval, startsAtOnce: true, on: SystemClock()).run {
            switch identity.look(now: SystemClock.now()) {
            case .unchanged: break
            case .replaced:
                notAfter.record(identity.notAfter)
                logger.info("TLS files reloaded", metadata: metadata)
            case .refused(let error):
                failures.increment()
                logger.error(
                    "TLS files refused, the previous certificate stays in use",
                    metadata: [
                        "port": "\(identity.purpose.rawValue)", "error": "\(error)",
                    ]
                )
            }
            for end in identity.ends {
                warn(
                    of: end,
                    &reminders[
                        end.path,
                        default: Reminder(every: Self.reminderInterval, on: SystemClock())
                    ]
                )
            }
        }
    }

    private func warn(of end: CertificateEnd, _ reminder: inout Reminder) {
        let now = SystemClock.now() / 1000
        guard reminder.isDue(while: now >= end.noticeAt) else { return }
        logger.warning(
            now < end.notAfter
                ? "a certificate ends soon, replace it" : "a certificate has ended, replace it",
            metadata: ["file": "\(end.path)", "ends": "\(Self.text(end.notAfter))"]
        )
    }

    private var metadata: Logger.Metadata {
        [
            "port": "\(identity.purpose.rawValue)", "serial": "\(identity.serialNumber)",
            "ends": "\(Self.text(identity.notAfter))",
        ]
    }

    private static func text(_ seconds: Int64) -> String {
        CalendarDate.text(milliseconds: seconds * 1000)
    }
}
