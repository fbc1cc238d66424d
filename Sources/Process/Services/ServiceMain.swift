internal import AlertSending
internal import Assembly
internal import ClusterTransport
package import ConfigurationText
internal import Credentials
internal import Foundation
internal import Logging
package import Machine
internal import NIOCore
internal import ObjectStorage
package import Settings

/// The way every executable starts: configuration, telemetry, services, exit status.
package enum ServiceMain {
    /// Runs the distributor until the process is stopped; does not return.
    package static func distributor() async -> Never { await run(.distributor, arguments) }

    /// Runs the ingester until the process is stopped; does not return.
    package static func ingester() async -> Never { await run(.ingester, arguments) }

    /// Runs the querier until the process is stopped; does not return.
    package static func querier() async -> Never { await run(.querier, arguments) }

    /// Runs all roles in one process until it is stopped; does not return.
    ///
    /// - Parameter arguments: Flags of the configuration.
    package static func engram(_ arguments: [String]) async -> Never {
        await run(.engram, arguments)
    }

    /// The number of threads for blocking DNS lookups.
    private static let lookupThreads = 4

    private static var arguments: [String] { Array(CommandLine.arguments.dropFirst()) }

    private static func run(_ executable: Executable, _ arguments: [String]) async -> Never {
        // Ignore SIGHUP until `HangupService` runs.
        signal(SIGHUP, SIG_IGN)
        await run(load(executable, arguments)).exit()
    }

    /// Runs a server until it is stopped.
    package static func run(
        _ configuration: LoadedConfiguration,
        feed: (any SampleFeed)? = nil
    ) async -> ExitCode {
        NIOSingletons.groupLoopCountSuggestion = configuration.settings.roles.resources.cores
        NIOSingletons.blockingPoolThreadCountSuggestion = lookupThreads
        let telemetry = ProcessTelemetry(configuration)
        do {
            var process = try ServiceProcess(configuration, telemetry: telemetry)
            process.feed = feed
            return try await process.run()
        } catch {
            telemetry.logger.error("cannot start", metadata: ["error": "\(error)"])
            return error is S3SetupError ? .configuration : .failure
        }
    }

    /// Reads the configuration.
    ///
    /// The process exits if the configuration is invalid, or after it has handled an option such as `--help`.
    package static func load(
        _ executable: Executable,
        _ arguments: [String],
        environment: [String: String] = ProcessInfo.processInfo.environment
    ) -> LoadedConfiguration {
        do {
            let configuration = try Configuration.load(
                executable: executable,
                arguments: arguments,
                environment: environment
            )
            if configuration.wasRead {
                try RPCSecurity.check(configuration)
                _ = try TransportIdentity.http(configuration)
                try KeySetWatch.check(configuration)
                try checkAlertFiles(configuration)
            }
            if case .print(let text) = configuration.action {
                for warning in configuration.warnings {
                    StandardError.write("\(executable.name): warning: \(warning)\n")
                }
                print(text, terminator: "")
                ExitCode.success.exit()
            }
            return configuration
        } catch {
            StandardError.write("Error: \(error)\n")
            error.exitCode.exit()
        }
    }

    private static func checkAlertFiles(
        _ configuration: LoadedConfiguration
    ) throws(ConfigurationError) {
        do {
            try AlertCredentials.check(configuration.settings.alerts)
        } catch {
            throw .invalidValue(
                key: error.key,
                value: error.path,
                source: configuration.sources[error.key] ?? .standard,
                reason: error.reason
            )
        }
    }
}
