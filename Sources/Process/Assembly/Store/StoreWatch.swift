internal import BackgroundWork
internal import ClusterInterface
internal import CoreMetrics
internal import Logging
internal import ServiceLifecycle
internal import Telemetry

/// Checks periodically that the store responds, and compares its clock with the local clock.
struct StoreWatch: Service {
    let interval: Duration
    let clock: any ProcessClock
    let logger: Logger
    /// Returns the time by the store's clock, in milliseconds since the Unix epoch.
    let storeClock: @Sendable () async throws -> Int64

    /// The largest clock offset that causes no warning, in milliseconds.
    private static let tolerance: Int64 = 5000
    private static let reminderInterval = Duration.seconds(3600)

    func run() async throws {
        let isUp = Gauge(label: "engram_store_up", help: "1 while the store answers, else 0.")
        var reminder = Reminder(every: Self.reminderInterval, on: clock)
        let job = PeriodicJob(every: interval, jitter: 0.8...1.2, startsAtOnce: true, on: clock)
        await job.run {
            let offset = try? await offset()
            if Task.isCancelled { return }
            isUp.record(offset == nil ? 0 : 1)
            guard let offset else { return }
            Gauge(
                label: "engram_store_clock_offset_seconds",
                help: "How far the clock of this machine is ahead of that of the database."
            ).record(Double(offset) / 1000)
            if reminder.isDue(while: abs(offset) > Self.tolerance) { warn(offset) }
        }
    }

    private func offset() async throws -> Int64 {
        let before = clock.wallClock
        let time = try await storeClock()
        return Self.offset(of: before...max(before, clock.wallClock), from: time)
    }

    /// How far the local clock is ahead of the store's, in milliseconds.
    ///
    /// - Parameter span: The local times before and after the call; the store read its clock somewhere in between.
    static func offset(of span: ClosedRange<Int64>, from time: Int64) -> Int64 {
        if span.lowerBound > time { return span.lowerBound - time }
        return min(0, span.upperBound - time)
    }

    private func warn(_ offset: Int64) {
        logger.warning(
            "clock differs from that of the database; synchronize both, for example with NTP",
            metadata: ["seconds_ahead": "\(Double(offset) / 1000)"]
        )
    }
}
