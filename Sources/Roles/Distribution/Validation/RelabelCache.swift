internal import MetricsModel
// This import is needed only by the API compatibility check. The API digester lists a conformance of `Optional` from
// PromQL as part of this module, and would report that conformance as removed without the import.
internal import PromQL

/// Caches the result of relabelling, so that the rules are applied to a series once instead of in every request.
///
/// A series that is evicted from the cache is relabelled again.
final class RelabelCache: Sendable {
    /// The result for one series.
    enum Fate: Sendable, Equatable {
        /// The series is stored under this fingerprint, which is its original fingerprint if the rules change nothing.
        case stored(Fingerprint)
        case dropped
    }

    private let memory: StripedSeriesCache<Fate?>

    /// - Parameter maximumSeries: The maximum number of series in both generations of the cache together. Each series
    ///   takes 32 to 64 bytes.
    init(maximumSeries: Int) { memory = StripedSeriesCache(maximumEntries: maximumSeries) }

    /// Frees the room of tenants that have stopped sending; see ``StripedSeriesCache/sweepIfDue(at:)``.
    func sweepIfDue(at now: Int64) { memory.sweepIfDue(at: now) }

    /// The result for each series; nil if it is not known.
    ///
    /// - Parameters:
    ///   - fingerprints: The fingerprints of the series as they were received.
    ///   - salt: A hash that identifies the relabelling rules; results of other rules are ignored.
    func fates(of fingerprints: [Fingerprint], tenant: TenantSeed, salt: UInt64) -> [Fate?] {
        var fates: [Fate?] = []
        memory.withMemory(of: tenant) { $0.find(fingerprints, salt: salt, into: &fates) }
        return fates
    }

    /// Caches the results of relabelling, each under the fingerprint that its series had when it was received.
    func note(_ fates: [(sent: Fingerprint, fate: Fate)], tenant: TenantSeed, salt: UInt64) {
        guard !fates.isEmpty else { return }
        memory.withMemory(of: tenant) { memory in
            for (sent, fate) in fates { memory.note(sent, salt: salt, fate) }
        }
    }
}

/// The newest result replaces older ones.
extension RelabelCache.Fate?: RememberedValue {
    static var nothing: Self { nil }

    mutating func add(_ other: Self) { self = other }
}
