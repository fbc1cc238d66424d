internal import ConfigurationText
package import CoreMetrics
package import Logging
package import Machine
internal import ServiceLifecycle
internal import Telemetry

/// Reads the overrides file at a regular interval, and puts changed limits in force.
package final class OverridesWatch<WaitClock: Clock>: Service where WaitClock.Duration == Duration {
    private let settings: OverridesSettings
    /// The overrides in force at the start.
    private let first: TenantOverrides
    private let isStrategySet: Bool
    private let apply: @Sendable (TenantOverrides) -> Void
    private let onChecked: @Sendable (_ isValid: Bool) -> Void
    private let clock: WaitClock
    private let signal: ReloadSignal
    private let now: @Sendable () -> Int64
    private let logger: Logger
    private let failed: Gauge
    private let lastSuccess: Gauge

    /// - Parameters:
    ///   - first: The overrides that are already in force.
    ///   - isStrategySet: Whether the configuration sets the ingestion rate strategy.
    ///   - clock: Measures the interval.
    ///   - now: Returns the wall-clock time in milliseconds since the Unix epoch.
    ///   - onChecked: Called at the start and after each change, with whether the file is free of mistakes.
    ///   - apply: Puts limits in force.
    package init(
        _ settings: OverridesSettings,
        first: TenantOverrides,
        isStrategySet: Bool,
        clock: WaitClock,
        signal: ReloadSignal = ReloadSignal(),
        now: @escaping @Sendable () -> Int64,
        metrics: any MetricsFactory = MetricsSystem.factory,
        logger: Logger,
        onChecked: @escaping @Sendable (_ isValid: Bool) -> Void,
        apply: @escaping @Sendable (TenantOverrides) -> Void
    ) {
        self.settings = settings
        self.first = first
        self.isStrategySet = isStrategySet
        self.apply = apply
        self.onChecked = onChecked
        self.clock = clock
        self.signal = signal
        self.now = now
        self.logger = logger
        failed = Gauge(
            label: "engram_overrides_reload_failed",
            help:
                "1 while the overrides file is invalid or unreadable and the limits read before apply.",
            factory: metrics
        )
        lastSuccess = Gauge(
            label: "engram_overrides_last_reload_success_timestamp_seconds",
            help: "Time at which a valid overrides file was last read, at start or after a change.",
            factory: metrics
        )
    }

    package func run() async throws {
        noteSuccess()
        await cancelWhenGracefulShutdown { [self] in
            var reload = OverridesReload(content: first.content)
            var current = first
            await signal.repeatedly { [clock, settings] in
                try await clock.sleep(for: settings.reloadInterval)
            } _: {
                let seen = look()
                if reload.isChange(seen) {
                    // A file that is being written in place may be incomplete, so use it only if it is unchanged 100 ms
                    // later.
                    guard (try? await clock.sleep(for: .milliseconds(100))) != nil, look() == seen
                    else { return }
                }
                let effect = reload.handle(seen) { bytes throws(ConfigurationError) in
                    try read(bytes, after: current)
                }
                obey(effect, after: current)
                if case .apply(let overrides) = effect { current = overrides }
            }
        }
    }

    private func look() -> OverridesReload.Look {
        do throws(ConfigurationError) {
            return .content(
                try YAMLFile.read(
                    settings.file,
                    maxSize: TenantOverrides.maxSize
                )
            )
        } catch {
            return .unreadable(error)
        }
    }

    private func read(
        _ bytes: [UInt8],
        after current: TenantOverrides
    ) throws(ConfigurationError) -> TenantOverrides {
        try TenantOverrides(
            path: settings.file,
            bytes: bytes,
            defaults: first.defaults,
            executable: first.executable,
            isStrategySet: isStrategySet,
            after: current
        )
    }

    private func obey(_ effect: OverridesReload.Effect, after current: TenantOverrides) {
        switch effect {
        case .none: break
        case .apply(let overrides):
            apply(overrides)
            for warning in overrides.warnings where !current.warnings.contains(warning) {
                logger.warning("check the configuration", metadata: ["warning": "\(warning)"])
            }
            guard let mistakes = overrides.mistakes else {
                noteSuccess()
                logger.info(
                    "overrides file reloaded",
                    metadata: [
                        "file": "\(settings.file)",
                        "tenants": "\(overrides.entries.count)",
                    ]
                )
                return
            }
            noteFailure()
            logger.error(
                "overrides file has mistakes, their tenants keep their previous limits",
                metadata: ["file": "\(settings.file)", "error": "\(mistakes)"]
            )
        case .refuse(let error):
            noteFailure()
            logger.error(
                "overrides file refused, the previous limits stay in force",
                metadata: ["file": "\(settings.file)", "error": "\(error)"]
            )
        }
    }

    private func noteFailure() {
        onChecked(false)
        failed.record(1)
    }

    private func noteSuccess() {
        onChecked(true)
        failed.record(0)
        lastSuccess.record(Double(now()) / 1000)
    }
}
