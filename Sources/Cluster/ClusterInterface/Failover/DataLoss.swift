public import HashRing
public import MetricsModel

/// Acknowledged samples that may be permanently lost.
public struct DataLoss: Sendable, Hashable {
    /// The reason why samples were lost.
    ///
    /// The raw values are stored in the database, and are used as label values of metrics.
    public struct Cause: RawRepresentable, Sendable, Hashable {
        public let rawValue: String

        /// Accepts any text, because later versions may store causes that this version does not know.
        public init(rawValue: String) { self.rawValue = rawValue }

        /// The write-ahead logs of a write quorum of ingesters were lost, damaged or replaced by older copies before
        /// their samples were in blocks.
        public static let logsLost = Cause(rawValue: "logs_lost")
        /// An operator removed ingesters from the ring before their samples were in blocks.
        public static let ingestersRemoved = Cause(rawValue: "ingesters_removed")
        /// The database lost blocks that no ingester could store again.
        public static let databaseWentBack = Cause(rawValue: "database_went_back")
        /// An operator gave up a block whose bytes were lost or damaged.
        public static let blockDropped = Cause(rawValue: "block_dropped")
        /// The catalog has fewer rows than were written, for example after an incomplete copy of the database.
        package static let catalogIncomplete = Cause(rawValue: "catalog_incomplete")
        /// The bucket has blocks that the catalog lacks.
        ///
        /// The record of this loss is deleted once a recovery has added the blocks to the catalog.
        package static let objectsUnknown = Cause(rawValue: "objects_unknown")
        /// A deletion ran again after a database rollback, so it also removed samples written since its first run.
        package static let deletionRepeated = Cause(rawValue: "deletion_repeated")
        /// The database lost blocks of an import or backfill.
        package static let importLost = Cause(rawValue: "import_lost")
        /// The database may have lost a block, and the ingester that still has its samples cannot store them again.
        package static let flushUnconfirmed = Cause(rawValue: "flush_unconfirmed")

        /// The cause as a clause for use in messages.
        public var text: String {
            switch self {
            case .logsLost: "the logs that held them were lost or damaged"
            case .ingestersRemoved: "the ingesters that held them were removed from the ring"
            case .databaseWentBack: "the database went back to an earlier state"
            case .blockDropped: "a block that held them was lost or damaged"
            case .catalogIncomplete: "the catalog has lost rows"
            case .objectsUnknown:
                "the catalog lacks blocks or deletions that are in the bucket; run engram blocks recover"
            case .deletionRepeated:
                "a deletion was repeated, which also removes matching samples that were written after it"
            case .importLost:
                "the database went back to a state before an import or backfill, which may have to be repeated"
            case .flushUnconfirmed:
                "the database may have lost a flush in a failover, and an ingester has failed to repeat it"
            default: rawValue
            }
        }
    }

    /// The affected tenant; nil if any tenant may be affected.
    public var tenant: TenantID?
    /// The time range of the samples that may be lost.
    public var range: TimeRange
    public var cause: Cause
    /// The number by which operators acknowledge the loss; 0 until the loss is recorded.
    public var number: Int64 = 0
    /// Whether an operator has acknowledged the loss, so that it is not reported any more.
    public var isAcknowledged = false

    public init(tenant: TenantID?, range: TimeRange, cause: Cause) {
        self.tenant = tenant
        self.range = range
        self.cause = cause
    }

    /// The usual maximum age of a sample on arrival, in milliseconds: Prometheus keeps unsent samples for two hours.
    static let longestBacklog: Int64 = 2 * 3_600_000

    /// Creates a loss that covers the samples of all tenants that arrived in a time range.
    public init(arrivedIn times: TimeRange, cause: Cause) {
        var range = times
        if !times.isEmpty, times.start > Self.longestBacklog { range.start -= Self.longestBacklog }
        self.init(tenant: nil, range: range, cause: cause)
    }

    /// Creates the loss that results from removing dead ingesters from the ring.
    ///
    /// - Parameters:
    ///   - gap: The period in which the lost samples arrived, given as ages.
    ///   - wallClock: The time from which these ages are counted back, in milliseconds since the Unix epoch.
    public init(removing gap: LogGap, at wallClock: Int64) {
        self.init(arrivedIn: gap.times(at: wallClock, margin: 0), cause: .ingestersRemoved)
    }

    /// Creates the loss for a database that lacks an unknown set of blocks.
    ///
    /// The loss covers all times before `now`, because out-of-order and imported samples can have any age.
    package init(ofUnknownBlocksBefore now: Int64) {
        self.init(tenant: nil, range: TimeRange(start: 0, end: now), cause: .databaseWentBack)
    }

    /// Creates the loss that repeating a deletion in a time range may cause.
    package init(repeatingDeletionOf tenant: TenantID, in times: TimeRange) {
        let range = TimeRange(start: max(0, times.start), end: max(0, times.end))
        self.init(tenant: tenant, range: range, cause: .deletionRepeated)
    }

    /// Whether a query of a tenant and a time range may lack samples because of this loss.
    public func affects(_ tenant: TenantID, in range: TimeRange) -> Bool {
        (self.tenant ?? tenant) == tenant && self.range.overlaps(range)
    }

    /// Whether this loss may include late samples with timestamps in `times`.
    ///
    /// A late sample arrived during ``range``, but has a timestamp before that range. Late samples can have any age,
    /// despite `limits.maxSampleAge`. That limit may have changed since they arrived, and it does not apply to the
    /// series that Engram itself writes for `limits.recordServices`.
    package func affectsLateSamples(in times: TimeRange) -> Bool {
        let isByArrival =
            cause == .logsLost || cause == .ingestersRemoved || cause == .databaseWentBack
        return tenant == nil && isByArrival && times.overlaps(TimeRange(start: 0, end: range.start))
    }
}

/// The record of lost samples.
///
/// Every call throws ``StoreError``.
public protocol DataLossStore: Sendable {
    /// Records a loss; the call may be repeated.
    ///
    /// Nothing happens if the range is empty, or if a recorded loss of the same tenant and cause already includes the
    /// range. If `loss` was recorded before and so has a ``DataLoss/number``, acknowledged losses with lower numbers
    /// are ignored in this check. This keeps the acknowledgement of an older loss from hiding `loss`.
    ///
    /// If an unacknowledged loss of the same tenant and cause overlaps or touches the range, the call widens that loss
    /// instead of adding a new one.
    func record(_ loss: DataLoss) async throws

    /// The losses that no operator has acknowledged, sorted by number.
    func unacknowledgedLosses() async throws -> [DataLoss]
}

extension LogGap {
    /// The time range of the gap in milliseconds since the Unix epoch, widened to whole seconds.
    ///
    /// - Parameter margin: The milliseconds to add at both ends, because a sample's timestamp differs a little from the
    ///   time of its arrival.
    public func times(at wallClock: Int64, margin: Int64) -> TimeRange {
        TimeRange(
            start: max(0, wallClock - startAge - margin) / 1000 * 1000,
            end: (wallClock - endAge + margin) / 1000 * 1000 + 1000
        )
    }
}
