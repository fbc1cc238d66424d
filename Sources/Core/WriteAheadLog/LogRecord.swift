public import MetricsModel

/// One change of a tenant's head, as it is written to the log.
///
/// Applying all records in order rebuilds the head.
public enum LogRecord: Sendable, Equatable {
    /// Samples that were stored, and the definitions of their series.
    case samples(LoggedSamples)
    /// All samples with a timestamp before `before` (in milliseconds, exclusive) became part of the cut `id`.
    case cutBegun(tenant: TenantID, id: UInt64, before: Int64)
    /// The samples of the cut `id` were stored outside the log, so the head does not need them any more.
    case cutFinished(tenant: TenantID, id: UInt64)
    /// Exemplars in the order in which they were stored.
    case exemplars(tenant: TenantID, [LoggedExemplar])
    /// Metadata that is new, or that is repeated because the segments with its older records are about to be
    /// deleted.
    case metadata(tenant: TenantID, [SeenMetadata])

    /// A hash of the record's tenant, for dividing records among threads.
    ///
    /// It differs from process to process.
    public var tenantHash: UInt { UInt(bitPattern: tenant.hashValue) }

    /// The approximate memory use of the record, in units of one plain float sample (20 bytes); at least 1.
    public var weight: Int {
        switch self {
        case .samples(let samples):
            1 + samples.references.count + 16 * samples.others.count + samples.keys.count / 20
                + (samples.removal?.count ?? 0) + (samples.withdrawn?.samples.count ?? 0)
        case .cutBegun, .cutFinished: 1
        case .exemplars(_, let exemplars): 1 + 16 * exemplars.count
        case .metadata(_, let entries): 1 + 16 * entries.count
        }
    }

    public var tenant: TenantID {
        switch self {
        case .samples(let samples): samples.tenant
        case .cutBegun(let tenant, _, _), .cutFinished(let tenant, _): tenant
        case .exemplars(let tenant, _), .metadata(let tenant, _): tenant
        }
    }
}

/// An exemplar and the labels of its series.
///
/// Unlike a sample, it does not refer to a ``SeriesDefinition`` in the segment.
public struct LoggedExemplar: Sendable, Equatable {
    public var series: Labels
    public var exemplar: Exemplar

    /// The address of the series' key, which the exemplars of one series normally share.
    ///
    /// It lets a loop over exemplars recognise a series without hashing a long key for each of them. It is meaningful
    /// only while the exemplar is alive.
    package var seriesAddress: UInt {
        series.key.withUnsafeBytes { UInt(bitPattern: $0.baseAddress) }
    }

    public init(series: Labels, exemplar: Exemplar) {
        self.series = series
        self.exemplar = exemplar
    }
}

/// The samples of one tenant from one batch, in the order in which they were stored.
///
/// Plain floats are held in the parallel arrays ``references``, ``timestamps`` and ``values``.
public struct LoggedSamples: Sendable, Equatable {
    public var tenant: TenantID
    /// The series that appear for the first time in this segment, in the order in which they were defined.
    ///
    /// Series references are reused, so a later definition of a reference replaces an earlier one.
    public var definitions: [SeriesDefinition]
    /// The series keys of all ``definitions``, concatenated without separators.
    public var keys: [UInt8]
    /// For each sample, the reference of its series.
    ///
    /// The series is defined in this record or in an earlier record of the segment.
    public var references: [UInt32]
    /// Milliseconds since the Unix epoch.
    public var timestamps: [Int64]
    public var values: [Double]
    /// The histograms, and the floats that have a start timestamp, in the order in which they were stored.
    ///
    /// In the record, these samples follow the plain floats, which have no start timestamp.
    public var others: [LoggedSample]
    /// The data that was removed from memory; a record with a removal has no series definitions and no samples.
    ///
    /// A removal is not a separate case of ``LogRecord``, because a new case would break the `switch` statements of the
    /// library's users.
    package var removal: LoggedRemoval?
    /// Samples that this replica has withdrawn because the other replicas refused them.
    ///
    /// A record with withdrawn samples has no other content.
    package var withdrawn: WithdrawnSamples?

    public init(
        tenant: TenantID,
        definitions: [SeriesDefinition],
        keys: [UInt8],
        references: [UInt32],
        timestamps: [Int64],
        values: [Double],
        others: [LoggedSample] = []
    ) {
        self.tenant = tenant
        self.definitions = definitions
        self.keys = keys
        self.references = references
        self.timestamps = timestamps
        self.values = values
        self.others = others
    }

    public static func == (left: LoggedSamples, right: LoggedSamples) -> Bool {
        left.tenant == right.tenant && left.definitions == right.definitions
            && left.keys == right.keys && left.references == right.references
            && left.timestamps == right.timestamps
            && left.values.count == right.values.count
            && zip(left.values, right.values).allSatisfy { $0.bitPattern == $1.bitPattern }
            && left.others == right.others && left.removal == right.removal
            && left.withdrawn == right.withdrawn
    }
}

/// A histogram, or a float with a start timestamp.
public struct LoggedSample: Sendable, Equatable {
    public var reference: UInt32
    /// Milliseconds since the Unix epoch.
    public var timestamp: Int64
    /// The time at which counting began, in milliseconds since the Unix epoch; 0 if unknown.
    public var start: Int64
    public var value: Value

    public enum Value: Sendable, Equatable {
        case float(Double)
        case histogram(Histogram)

        /// Compares bits, so that NaN equals itself.
        public static func == (left: Value, right: Value) -> Bool {
            switch (left, right) {
            case (.float(let left), .float(let right)): left.bitPattern == right.bitPattern
            case (.histogram(let left), .histogram(let right)):
                left.isIdentical(to: right) && left.resetHint == right.resetHint
            default: false
            }
        }
    }

    public init(reference: UInt32, timestamp: Int64, start: Int64, value: Value) {
        self.reference = reference
        self.timestamp = timestamp
        self.start = start
        self.value = value
    }
}

/// The series that a reference stands for in one segment.
public struct SeriesDefinition: Sendable, Equatable {
    public var reference: UInt32
    public var fingerprint: Fingerprint
    /// The position of the series key in ``LoggedSamples/keys``.
    public var key: Range<Int>
}

/// Why bytes with a correct checksum cannot be decoded as a record.
///
/// Offsets count from the record's first byte.
public enum LogRecordError: Error, Equatable, Sendable {
    /// A field of `needed` bytes starts at `offset`, where only `available` are left.
    case truncated(offset: Int, needed: Int, available: Int)
    /// The format version is not supported.
    case unsupportedVersion(UInt8)
    /// The version is known, but the type of the record is not.
    case unknownType(UInt8)
    /// A varint is longer than ten bytes or does not fit 64 bits.
    case varintTooLong(offset: Int)
    /// The record announces more items than the remaining bytes can hold.
    case countTooLarge(UInt64, offset: Int)
    /// A series reference is negative or does not fit 32 bits.
    case referenceOutOfRange(offset: Int)
    case invalidTenant(TenantError)
    /// The kind of a sample is unknown.
    case unknownSampleKind(UInt8, offset: Int)
    /// The bytes at the offset are not a histogram.
    case invalidHistogram(HistogramBytesError, offset: Int)
    /// The bytes at the offset are not an exemplar.
    case invalidExemplar(StoredBytesError, offset: Int)
    /// The bytes at the offset are not a metadata entry.
    case invalidMetadata(StoredBytesError, offset: Int)
    /// The bytes at the offset are not a series key.
    case invalidSeriesKey(LabelsError, offset: Int)
    /// An exemplar refers to a series that the record does not contain.
    case seriesOutOfRange(UInt64, offset: Int)
    /// There are bytes after the last field.
    case trailingBytes(count: Int, offset: Int)
}
