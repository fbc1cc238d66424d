internal import ClusterInterface
internal import MetricsModel

/// Makes the ingesters flush their samples to blocks before an imported day is compared with the store.
struct LiveSamples {
    private let settings: ImportSettings
    /// The tenant that was flushed last, and the time of that flush in milliseconds since the Unix epoch.
    private var last: (tenant: TenantID, time: Int64)?
    /// For the tenant that was flushed last, the time range of each series that remains in a stopped server's log.
    private(set) var logged: [Fingerprint: TimeRange] = [:]

    /// The time in milliseconds after which the ingesters are asked to flush again.
    ///
    /// The flush is repeated only if the imported day is so recent that clients may still be writing to it.
    private static let freshTime: Int64 = 10_000

    init(_ settings: ImportSettings) { self.settings = settings }

    /// - Throws: ``ImportError/notFlushed(cause:)``.
    mutating func flush(for day: ImportDay, at now: Int64) async throws {
        guard !settings.interleaves else { return }
        let isRecent =
            now - day.taken.end < max(SourceDay.milliseconds, day.limits.lateWindowMilliseconds)
        if let last, last.tenant == day.tenant, !isRecent || now - last.time <= Self.freshTime {
            return
        }
        do { logged = try await settings.flushIngesters(day.tenant) } catch {
            throw ImportError.notFlushed(cause: "\(error)")
        }
        last = (day.tenant, now)
    }
}
