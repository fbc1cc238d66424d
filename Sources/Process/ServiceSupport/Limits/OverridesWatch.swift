public import CoreMetrics
public import Logging
public import ServiceLifecycle

/// Reads the overrides file at a regular interval, and puts changed limits in force.
public final class OverridesWatch<WaitClock: Clock>: Service where WaitClock.Duration == Duration {
    private let settings: ServiceSettings
    private let executable: Executable
    /// What is in force at the start.
    private let first: TenantOverrides
    private let isStrategySet: Bool
    private let apply: @Sendable (TenantOverrides) -> Void
    private let clock: WaitClock
    private let now: @Sendable () -> Int64
    private let logger: Logger
    /// `engram_overrides_reload_failed`: 1 as long as the file has a mistake or cannot be read.
    private let failed: Gauge
    /// `engram_overrides_last_reload_success_timestamp_seconds`: when a file without a mistake was last read.
    private let lastSuccess: Gauge

    /// - Parameters:
    ///   - configuration: Has the overrides that are already in force.
    ///   - clock: Measures the interval.
    ///   - now: Wall clock, in milliseconds since the Unix epoch.
    ///   - apply: Puts limits in force.
    public init(
        _ configuration: LoadedConfiguration,
        clock: WaitClock,
        now: @escaping @Sendable () -> Int64,
        metrics: any MetricsFactory = MetricsSystem.factory,
        logger: Logger,
        apply: @escaping @Sendable (TenantOverrides) -> Void
    ) {
        settings = configuration.settings
        executable = configuration.executable
        first = configuration.overrides
        isStrategySet = configuration.isStrategySet
        self.apply = apply
        self.clock = clock
        self.now = now
        self.logger = logger
        failed = Gauge(label: "engram_overrides_reload_failed", dimensions: [], factory: metrics)
        lastSuccess = Gauge(
            label: "engram_overrides_last_reload_success_timestamp_seconds",
            dimensions: [],
            factory: metrics
        )
    }

    public func run() async throws {
        noteSuccess()
        await cancelWhenGracefulShutdown { [self] in
            var reload = OverridesReload(content: first.content)
            var current = first
            while (try? await clock.sleep(for: settings.overrides.reloadInterval)) != nil {
                let effect = reload.handle(look()) { bytes throws(ConfigurationError) in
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
                try ConfigurationFile.read(
                    settings.overrides.file,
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
            path: settings.overrides.file,
            bytes: bytes,
            defaults: settings.limits,
            executable: executable,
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
                        "file": "\(settings.overrides.file)",
                        "tenants": "\(overrides.entries.count)",
                    ]
                )
                return
            }
            failed.record(1)
            logger.error(
                "overrides file has mistakes, their tenants keep their previous limits",
                metadata: ["file": "\(settings.overrides.file)", "error": "\(mistakes)"]
            )
        case .refuse(let error):
            failed.record(1)
            logger.error(
                "overrides file refused, the previous limits stay in force",
                metadata: ["file": "\(settings.overrides.file)", "error": "\(error)"]
            )
        }
    }

    private func noteSuccess() {
        failed.record(0)
        lastSuccess.record(Double(now()) / 1000)
    }
}
