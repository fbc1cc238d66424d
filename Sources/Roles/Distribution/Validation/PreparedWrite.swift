internal import ClusterInterface
public import MetricsModel
internal import RemoteWrite

/// A checked write request, ready to be sent to the ingesters.
///
/// Refused series and samples are not in the columns. Immutable; releasing the last reference frees the memory and the
/// share of the in-flight limit.
public final class PreparedWrite: Sendable {
    public let tenant: TenantID
    let isFromClient: Bool
    /// The result of HA deduplication; the columns are empty unless the request is stored.
    let standing: HAStanding
    /// The HA replica that the request comes from, if there is one and the request is stored.
    let claim: HAClaim?
    /// The number of samples that were dropped because the previously elected HA replica has already delivered the data
    /// for their timestamps.
    let supersededCount: Int
    /// The data that is not sent to ingesters because the tenant's settings drop it.
    let dropped: IntendedDrops
    let seed: TenantSeed
    let salt: UInt64
    /// The time at which the request was checked, in milliseconds since the Unix epoch.
    let time: Int64
    /// The tenant's limits, which error messages quote.
    let limits: WriteLimits
    /// For each row, its index in the decoded request; empty if all rows kept their index.
    private let sourceRows: [UInt32]
    let fingerprints: [Fingerprint]
    /// For each row, a bit mask of the ingesters that were already sent the row's labels; 0 if the series is not
    /// cached.
    ///
    /// Each bit stands for one ingester slot of ``KnownSeries``.
    let masks: [UInt64]
    let sampleEnds: [UInt32]
    let timestamps: [Int64]
    let values: [Double]
    /// The start timestamp of each sample in milliseconds; 0 is unknown.
    ///
    /// Empty if no sample has one.
    let startTimestamps: [Int64]
    /// For each row, the index after its last histogram in ``histograms``; empty if no row has histograms.
    let histogramEnds: [UInt32]
    let histograms: HistogramColumns
    /// For each row, the index after its last exemplar in ``exemplars``; empty if no row has exemplars.
    let exemplarEnds: [UInt32]
    let exemplars: [Exemplar]
    let metadata: [MetricMetadata]
    /// The result of relabelling for each row of the decoded request; empty without relabelling rules.
    private let fates: [WritePreparation.RowFate]
    /// The data that was refused before anything was sent to ingesters.
    let refusals: RefusalTally
    let exemplarRefusals: RefusalTally
    let metadataRefusals: RefusalTally
    /// Samples and native histograms received, refused ones included.
    let received: Int
    /// The number of native histograms among the samples that ``received`` counts.
    let histogramCount: Int
    /// Exemplars received, refused ones included.
    let exemplarCount: Int
    /// Metadata entries received, refused ones included.
    let metadataCount: Int
    private let request: ReceivedRequest

    init(_ preparation: WritePreparation, of request: ReceivedRequest, standing: HAStanding) {
        let columns = preparation.columns
        tenant = preparation.tenant
        isFromClient = preparation.isFromClient
        self.standing = standing
        claim = preparation.claim
        supersededCount = preparation.supersededCount
        dropped = preparation.dropped
        seed = preparation.seed
        salt = preparation.salt
        limits = preparation.limits
        time = preparation.time
        sourceRows = columns.sourceRows
        fingerprints = columns.fingerprints
        masks = columns.masks
        sampleEnds = columns.sampleEnds
        timestamps = columns.timestamps
        values = columns.values
        startTimestamps = columns.startTimestamps
        histogramEnds = columns.histogramEnds
        histograms = columns.histograms
        exemplarEnds = columns.exemplarEnds
        exemplars = columns.exemplars
        metadata = columns.metadata
        fates = preparation.fates
        refusals = preparation.refusals
        exemplarRefusals = preparation.exemplarRefusals
        metadataRefusals = preparation.metadataRefusals
        received =
            request.scratch.series.sampleCount + (request.scratch.series.unreadable?.count ?? 0)
        histogramCount = request.scratch.series.histograms.count
        exemplarCount = request.scratch.series.exemplarCount
        metadataCount = request.scratch.series.metadataCount
        self.request = request
    }

    var rowCount: Int { fingerprints.count }

    func sampleRange(ofRow row: Int) -> Range<Int> {
        (row == 0 ? 0 : Int(sampleEnds[row - 1]))..<Int(sampleEnds[row])
    }

    /// The indices of the row's histograms in ``histograms``.
    func histogramRange(ofRow row: Int) -> Range<Int> {
        guard !histogramEnds.isEmpty else { return 0..<0 }
        return (row == 0 ? 0 : Int(histogramEnds[row - 1]))..<Int(histogramEnds[row])
    }

    /// The indices of the row's exemplars in ``exemplars``.
    func exemplarRange(ofRow row: Int) -> Range<Int> {
        guard !exemplarEnds.isEmpty else { return 0..<0 }
        return (row == 0 ? 0 : Int(exemplarEnds[row - 1]))..<Int(exemplarEnds[row])
    }

    /// The kinds of data in a request.
    ///
    /// All items of a request are numbered in one sequence, kind by kind in the order of these cases.
    enum SampleKind {
        case float
        case histogram
        case exemplar
        case metadata
    }

    /// Converts the number of an item of the request to its kind and its index within that kind.
    ///
    /// All items are numbered in one sequence: floats first, then histograms, exemplars and metadata.
    func place(ofSample sample: Int) -> (kind: SampleKind, index: Int) {
        let histogram = sample - timestamps.count
        guard histogram >= 0 else { return (.float, sample) }
        let exemplar = histogram - histograms.timestamps.count
        guard exemplar >= 0 else { return (.histogram, histogram) }
        let entry = exemplar - exemplars.count
        return entry < 0 ? (.exemplar, exemplar) : (.metadata, entry)
    }

    /// The number of a metadata entry in the sequence of all items of the request; see ``place(ofSample:)``.
    func number(ofMetadata entry: Int) -> Int {
        timestamps.count + histograms.timestamps.count + exemplars.count + entry
    }

    /// The timestamp of a sample or exemplar; nil for metadata.
    func timestamp(ofSample sample: Int) -> Int64? {
        let (kind, index) = place(ofSample: sample)
        return switch kind {
        case .float: timestamps[index]
        case .histogram: histograms.timestamps[index]
        case .exemplar: exemplars[index].timestamp
        case .metadata: nil
        }
    }

    private func source(ofRow row: Int) -> Int { sourceRows.isEmpty ? row : Int(sourceRows[row]) }

    /// The size in bytes of a row's series key as it was received, that is, before relabelling.
    func receivedKeySize(ofRow row: Int) -> Int {
        Int(request.scratch.series.rows[source(ofRow: row)].keySize)
    }

    /// Calls the body with the series key of a row.
    func withKey<Result>(ofRow row: Int, _ use: (UnsafeRawBufferPointer) -> Result) -> Result {
        let source = source(ofRow: row)
        guard !fates.isEmpty, fates[source] == .relabeled, let relabeling = limits.relabeling else {
            return request.scratch.series.withKey(ofRow: source, use)
        }
        let labels = request.scratch.series.withKey(ofRow: source) { key in
            key.withMemoryRebound(to: UInt8.self) { relabeling.apply(to: $0) }
        }
        return (labels ?? .empty).key.withUnsafeBytes(use)
    }
}

/// The columns of a ``PreparedWrite`` while they are filled.
struct WriteColumns {
    var sourceRows: [UInt32] = []
    var fingerprints: [Fingerprint] = []
    var masks: [UInt64] = []
    var sampleEnds: [UInt32] = []
    var timestamps: [Int64] = []
    var values: [Double] = []
    /// The start timestamp of each sample; empty if no sample has one.
    var startTimestamps: [Int64] = []
    /// For each row, the index after its last histogram; filled only if the request has histograms.
    var histogramEnds: [UInt32] = []
    var histograms = HistogramColumns()
    /// For each row, the index after its last exemplar; filled only if the request has exemplars that are stored.
    var exemplarEnds: [UInt32] = []
    var exemplars: [Exemplar] = []
    var metadata: [MetricMetadata] = []
}
