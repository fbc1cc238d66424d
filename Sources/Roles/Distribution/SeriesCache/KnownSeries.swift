internal import MetricsModel
internal import Synchronization

/// Records which series this distributor has checked, and to which ingesters it has sent their labels.
///
/// It is only a cache. A forgotten series is checked and sent with its labels again, and an ingester that does not know
/// a series asks for its labels.
///
/// One table serves all ingesters. Each ingester is assigned one of 63 slots. The entry of a series is a slot mask, in
/// which a set bit means that the labels were sent to an ingester with that slot. If two ingesters share a slot, one of
/// them has to ask for labels more often.
///
/// The size is limited, see ``StripedSeriesCache``. A request takes a lock once to look up its series. It takes the
/// lock again for each ingester that it has sent labels to, and for each series whose labels were not canonical.
final class KnownSeries: Sendable {
    /// Number of slots for ingesters.
    static let slotCount = 63
    /// The bit that is set in the slot mask of every cached series.
    ///
    /// A mask of 0 means that the series is not in the cache. Without this bit, the mask would also be 0 for a cached
    /// series whose labels have not been sent to any ingester.
    static let presentMask: UInt64 = 1 << 63

    private let memory: StripedSeriesCache<UInt64>

    /// - Parameter maximumSeries: The maximum number of series in both generations of the cache together. Each series
    ///   takes 21 to 43 bytes.
    init(maximumSeries: Int) { memory = StripedSeriesCache(maximumEntries: maximumSeries) }

    /// Frees the room of tenants that have stopped sending; see ``StripedSeriesCache/sweepIfDue(at:)``.
    func sweepIfDue(at now: Int64) { memory.sweepIfDue(at: now) }

    /// Writes the slot mask of each series into `masks`; the mask is 0 if the series is not in the cache.
    ///
    /// - Parameter salt: Entries that were made with another salt are ignored.
    func masks(
        of fingerprints: [Fingerprint],
        tenant: TenantSeed,
        salt: UInt64,
        into masks: inout [UInt64]
    ) {
        memory.withMemory(of: tenant) { $0.find(fingerprints, salt: salt, into: &masks) }
    }

    /// The slot mask of one series; 0 if the series is not in the cache.
    func mask(of fingerprint: Fingerprint, tenant: TenantSeed, salt: UInt64) -> UInt64 {
        var masks: [UInt64] = []
        self.masks(of: [fingerprint], tenant: tenant, salt: salt, into: &masks)
        return masks.first ?? 0
    }

    /// Records that the labels of some series were sent to the ingesters of a slot.
    func note(
        _ fingerprints: some Sequence<Fingerprint>,
        sentTo slot: Int,
        tenant: TenantSeed,
        salt: UInt64
    ) {
        memory.withMemory(of: tenant) { memory in
            for fingerprint in fingerprints {
                memory.note(fingerprint, salt: salt, Self.presentMask | 1 << UInt64(slot))
            }
        }
    }
}

/// A mask of ingester slots; adding another mask forms the union.
extension UInt64: RememberedValue {
    static var nothing: UInt64 { 0 }

    mutating func add(_ other: UInt64) { self |= other }
}
