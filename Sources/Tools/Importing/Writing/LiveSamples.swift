internal import ClusterInterface
internal import MetricsModel

/// Brings the samples that only ingesters have into blocks, before a day is compared with the store.
struct LiveSamples {
    private let settings: ImportSettings
    /// The last flush; its time is in milliseconds since the Unix epoch.
    private var last: (tenant: TenantID, time: Int64)?
    private var failure: String?

    /// After so many milliseconds, a flush is repeated for a day that senders may still write to.
    private static let freshTime: Int64 = 10_000

    init(_ settings: ImportSettings) { self.settings = settings }

    /// - Returns: A warning, if the flush fails but ingesters are unlikely to have samples of the day.
    /// - Throws: If the flush fails for a recent day.
    mutating func flush(for day: ImportDay, at now: Int64) async throws -> String? {
        let isRecent =
            now - day.taken.end < max(SourceDay.milliseconds, day.limits.lateWindowMilliseconds)
        let isDue =
            last.map { $0.tenant != day.tenant || isRecent && now - $0.time > Self.freshTime }
            ?? true
        // Each attempt waits for a server, so one that has failed is repeated only if the day depends on it.
        if isDue, failure == nil || isRecent {
            (last, failure) = ((day.tenant, now), nil)
            do { try await settings.flushIngesters(day.tenant) } catch {
                try Task.checkCancellation()
                failure = "\(error)"
            }
        }
        guard let failure else { return nil }
        guard !isRecent || settings.interleaves else {
            throw ImportError.notFlushed(cause: failure)
        }
        return "the source is not compared with samples that only ingesters have: \(failure)"
    }
}
