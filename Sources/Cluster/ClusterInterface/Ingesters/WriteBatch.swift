public import MetricsModel

/// Samples of one tenant for one ingester, in columns.
///
/// Row `i` is one series, with the fingerprint `fingerprints[i]` and the key `keys[keyEnds[i - 1]..<keyEnds[i]]`. Its
/// samples are at the indices `sampleEnds[i - 1]..<sampleEnds[i]` of `timestamps` and `values`, oldest first. The key
/// is empty if this sender has sent it to this ingester before.
///
/// `histogramEnds` and `exemplarEnds` assign histograms and exemplars to rows in the same way. Metadata belongs to no
/// row. A ``Refusal`` identifies an entry by its number. For this, all entries of the batch are numbered in one
/// sequence: first the floats, then the histograms, exemplars and metadata.
public struct WriteBatch: Sendable, Equatable {
    public var tenant: TenantID
    public var fingerprints: [Fingerprint] = []
    public var keyEnds: [UInt32] = []
    public var keys: [UInt8] = []
    public var sampleEnds: [UInt32] = []
    public var timestamps: [Int64] = []
    public var values: [Double] = []
    /// The start timestamp of each float sample in milliseconds, or 0 if it is unknown.
    ///
    /// Empty if no float has one.
    public var startTimestamps: [Int64] = []
    /// For each row, the end index of its histograms in ``histograms``; empty if no row has histograms.
    public var histogramEnds: [UInt32] = []
    public var histograms = HistogramColumns()
    /// For each row, the end index of its exemplars in ``exemplars``; empty if no row has exemplars.
    public var exemplarEnds: [UInt32] = []
    /// Exemplars of one row are in the order in which the client sent them.
    public var exemplars: [Exemplar] = []
    /// The metadata of the metrics that the ring assigns to this ingester; it does not belong to any row.
    public var metadata: [MetricMetadata] = []
    /// Whether a client sent the samples; false if Engram produced them itself, such as the results of rules.
    public var isFromClient = true
    /// If set, the batch undoes a write: its samples are removed instead of stored.
    ///
    /// The value is the ``WriteAnswer/receipt`` of the write that stored them. The response then has a refusal for each
    /// row in which some of the samples may remain.
    package var withdrawnReceipt: UInt64?
    /// The sender's ring; nil if the sender has read the ring recently.
    package var outdatedRing: OutdatedRing?

    public init(tenant: TenantID) { self.tenant = tenant }

    public var rowCount: Int { fingerprints.count }

    /// The number of float and histogram samples.
    public var sampleCount: Int { timestamps.count + histograms.timestamps.count }

    public func keyRange(ofRow row: Int) -> Range<Int> {
        (row == 0 ? 0 : Int(keyEnds[row - 1]))..<Int(keyEnds[row])
    }

    public func sampleRange(ofRow row: Int) -> Range<Int> {
        (row == 0 ? 0 : Int(sampleEnds[row - 1]))..<Int(sampleEnds[row])
    }

    /// The indices of a row's histograms in ``histograms``.
    public func histogramRange(ofRow row: Int) -> Range<Int> {
        guard !histogramEnds.isEmpty else { return 0..<0 }
        return (row == 0 ? 0 : Int(histogramEnds[row - 1]))..<Int(histogramEnds[row])
    }

    /// The indices of a row's exemplars in ``exemplars``.
    public func exemplarRange(ofRow row: Int) -> Range<Int> {
        guard !exemplarEnds.isEmpty else { return 0..<0 }
        return (row == 0 ? 0 : Int(exemplarEnds[row - 1]))..<Int(exemplarEnds[row])
    }

    /// Whether a row has neither floats nor histograms.
    public func lacksSamples(inRow row: Int) -> Bool {
        sampleRange(ofRow: row).isEmpty && histogramRange(ofRow: row).isEmpty
    }

    /// Whether the columns are consistent with each other; receivers check it first.
    public var isConsistent: Bool {
        keyEnds.count == rowCount && sampleEnds.count == rowCount
            && values.count == timestamps.count
            && (startTimestamps.isEmpty || startTimestamps.count == timestamps.count)
            && hasConsistentHistograms && hasConsistentExemplars
            && metadata.allSatisfy(\.isStorable)
            && Self.isAscending(keyEnds, upTo: keys.count)
            && Self.isAscending(sampleEnds, upTo: timestamps.count)
    }

    private var hasConsistentHistograms: Bool {
        guard !histogramEnds.isEmpty else { return histograms == HistogramColumns() }
        let count = histograms.timestamps.count
        return histogramEnds.count == rowCount && histograms.values.count == count
            && (histograms.startTimestamps.isEmpty || histograms.startTimestamps.count == count)
            && Self.isAscending(histogramEnds, upTo: count)
            && histograms.values.allSatisfy(\.isStorable)
    }

    private var hasConsistentExemplars: Bool {
        guard !exemplarEnds.isEmpty else { return exemplars.isEmpty }
        return exemplarEnds.count == rowCount
            && Self.isAscending(exemplarEnds, upTo: exemplars.count)
            && exemplars.allSatisfy(\.isStorable)
    }

    private static func isAscending(_ ends: [UInt32], upTo last: Int) -> Bool {
        guard let end = ends.last else { return last == 0 }
        // The loop has no branches, so that the compiler can vectorise the comparisons.
        var disorder: UInt32 = 0
        ends.withUnsafeBufferPointer { ends in
            for index in 1..<ends.count { disorder |= ends[index] < ends[index - 1] ? 1 : 0 }
        }
        return disorder == 0 && Int(end) == last
    }
}

/// An ingester's response to a write.
///
/// Every entry of the batch that the response does not list is on stable storage, or as durable as `ingester.walSync`
/// makes it.
public struct WriteAnswer: Sendable, Equatable {
    /// The rows that came without a key although the ingester does not know their series.
    ///
    /// Nothing from these rows is stored, so send them again with their keys.
    public var unknownRows: [UInt32]
    /// Samples, exemplars and metadata that were refused; a retry cannot succeed.
    public var refusals: [Refusal]
    /// A random number with which the caller can withdraw the samples of this write; nil if the ingester runs an
    /// earlier version.
    package var receipt: UInt64?

    /// Compares two responses, ignoring their receipts, which are random.
    public static func == (left: Self, right: Self) -> Bool {
        left.unknownRows == right.unknownRows && left.refusals == right.refusals
    }

    public init(unknownRows: [UInt32] = [], refusals: [Refusal] = []) {
        self.unknownRows = unknownRows
        self.refusals = refusals
    }

    /// One refused sample, exemplar or metadata entry.
    public struct Refusal: Sendable, Equatable {
        /// The row of the batch that the refused entry belongs to; ``noRow`` for metadata.
        public var row: UInt32
        /// The number of the refused entry in the batch; ``WriteBatch`` describes the numbering.
        public var sample: UInt32
        public var reason: RefusalReason

        public static let noRow = UInt32.max

        public init(row: UInt32, sample: UInt32, reason: RefusalReason) {
            self.row = row
            self.sample = sample
            self.reason = reason
        }
    }
}

/// Why an ingester refuses a sample, exemplar or metadata entry; raw values are the `reason` label of the metrics.
public enum RefusalReason: String, Sendable, CaseIterable {
    /// Older than the series' newest sample, while the tenant has no out-of-order window.
    case outOfOrder = "sample-out-of-order"
    /// Out of order, and older than the out-of-order window.
    case tooOld = "sample-too-old"
    /// The series has another value for this timestamp.
    case newValueForTimestamp = "new-value-for-timestamp"
    /// The row's key is not a canonical series key, or is not the key of its fingerprint.
    case invalidSeriesKey = "invalid-series-key"
    /// Older than the newest exemplar of the series.
    case exemplarOutOfOrder = "exemplar_out_of_order"
    /// The exemplar's time range is already flushed to blocks.
    case exemplarTooOld = "exemplar_too_old"
    /// The tenant's limits keep no exemplars.
    case exemplarsDisabled = "exemplars_disabled"
    /// The series is new, and the tenant has reached its limit of series.
    case perTenantSeriesLimit = "per_user_series_limit"
    /// The series is new, and its metric has reached its limit of series.
    case perMetricSeriesLimit = "per_metric_series_limit"
    /// The series is new, and matches a label set that has reached its limit of series; see ``LabelSetLimits``.
    case perLabelSetSeriesLimit = "per_labelset_series_limit"
    /// The metric is new, and the tenant has reached its limit of metrics with metadata.
    case perTenantMetadataLimit = "per_user_metadata_limit"
    /// The entry is new, and its metric has reached its limit of metadata entries.
    case perMetricMetadataLimit = "per_metric_metadata_limit"
    /// A reason that this version does not know, from an ingester of a later version.
    case other = "refused_by_ingester"

    /// Decodes the reason from its byte in RPC messages.
    public init(code: UInt8) { self = Self.allCases.first { $0.code == code } ?? .other }

    /// The byte of the reason in RPC messages.
    public var code: UInt8 {
        switch self {
        case .outOfOrder: 1
        case .tooOld: 2
        case .newValueForTimestamp: 3
        case .invalidSeriesKey: 4
        case .exemplarOutOfOrder: 5
        case .exemplarTooOld: 6
        case .exemplarsDisabled: 7
        case .perTenantSeriesLimit: 8
        case .perMetricSeriesLimit: 9
        case .perLabelSetSeriesLimit: 10
        case .perTenantMetadataLimit: 11
        case .perMetricMetadataLimit: 12
        case .other: 255
        }
    }
}
