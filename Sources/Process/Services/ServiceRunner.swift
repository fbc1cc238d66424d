import ConfigurationText
import Glibc
import Logging
import Machine
import PrometheusAPI
import ServiceLifecycle
import Synchronization
import UnixSignals

/// Runs the services of a process until a signal or a failure ends them.
enum ServiceRunner {
    /// How long a service may continue after its task was cancelled; then the process is killed.
    static let cancellationBound = Duration.seconds(10)

    /// Runs until SIGTERM or SIGINT, or until a service ends or fails.
    ///
    /// On a signal the services stop one after the other, in reverse order. Services that have not stopped within
    /// `shutdownBound` are cancelled.
    ///
    /// - Returns: Success only if every service stopped gracefully in time.
    static func run(
        _ services: [any Service],
        logger: Logger,
        shutdownBound: Duration
    ) async -> ExitCode {
        // Ignore SIGPIPE, so that writing to a closed connection fails the write instead of killing the process.
        signal(SIGPIPE, SIG_IGN)
        let watch = ShutdownWatch()
        var configuration = ServiceGroupConfiguration(
            // Services stop in reverse order. The watch is listed last, so that it notices the shutdown before the
            // other services stop.
            services: services + [watch],
            gracefulShutdownSignals: [.sigterm, .sigint],
            logger: logger
        )
        configuration.maximumGracefulShutdownDuration = shutdownBound
        configuration.maximumCancellationDuration = cancellationBound
        do {
            try await ServiceGroup(configuration: configuration).run()
        } catch let error as ListenError {
            StandardError.write("Error: \(error); choose another address with --http-listen\n")
            return .failure
        } catch {
            logger.error("service failed", metadata: ["error": "\(error)"])
            return .failure
        }
        guard let duration = watch.sinceShutdown(), duration < shutdownBound else {
            logger.error(
                "shutdown took too long",
                metadata: ["bound": "\(ConfigurationDuration.format(shutdownBound))"]
            )
            return .failure
        }
        logger.info("stopped")
        return .success
    }
}

/// Remembers when the graceful shutdown began.
private final class ShutdownWatch: Service, CustomStringConvertible {
    /// The name of this service in the log.
    var description: String { "shutdown watch" }

    private let start = Mutex<ContinuousClock.Instant?>(nil)

    func run() async throws {
        try await gracefulShutdown()
        start.withLock { $0 = .now }
    }

    /// Returns the time since the shutdown began; nil if it has not begun.
    func sinceShutdown() -> Duration? { start.withLock { $0.map { .now - $0 } } }
}
