internal import ClusterInterface
internal import HeadStorage
internal import MetricsModel

/// A record of a checkpoint, in the form that `docs/reference/formats/checkpoint.md` describes.
///
/// Each `tenant` record is followed by the records with that tenant's series.
enum CheckpointRecord {
    /// The first record, with the log position at which the replay begins and the highest cut ID so far.
    case begin(start: LogPosition, newestCut: UInt64)
    case tenant(CopiedTenant)
    /// Labels of the series that follow; `copy` is what `Head.restoreLabels` reads.
    case labels(copy: UnsafeRawBufferPointer)
    /// A copy of some series, made when the log ended at the given position; `Head.restoreSeries` reads `copy`.
    case series(at: LogPosition, copy: UnsafeRawBufferPointer)
    /// Marks the preceding tenant's records as incomplete, so that they must be ignored.
    case interrupted
    /// The last record; without it the checkpoint is not complete.
    case end

    private enum Kind: UInt8 {
        case begin = 1
        case tenant, labels, series, interrupted, end
    }

    /// The version of all records; a checkpoint with a different version is not used.
    private static let version: UInt64 = 1

    static func begin(_ start: LogPosition, newestCut: UInt64) -> [UInt8] {
        var bytes = header(.begin, start)
        bytes.appendVarint(version)
        bytes.appendVarint(newestCut)
        return bytes
    }

    /// The header of a `series` record, which precedes the copy of a head's series.
    static func seriesHeader(at position: LogPosition) -> [UInt8] { header(.series, position) }

    /// The one-byte header of a `labels` record, which precedes the copy of a head's labels.
    static let labelsHeader = [Kind.labels.rawValue]
    static let interruptedBytes = [Kind.interrupted.rawValue]
    static let endBytes = [Kind.end.rawValue]

    init(decoding bytes: UnsafeRawBufferPointer) throws(StoredBytesError) {
        var reader = ByteReader<StoredBytesError>(bytes)
        guard let kind = Kind(rawValue: try reader.byte()) else {
            throw .invalidField("kind", offset: 0)
        }
        switch kind {
        case .begin:
            let start = try reader.position()
            guard try reader.varint() == Self.version else {
                throw .invalidField("version", offset: reader.offset)
            }
            self = .begin(start: start, newestCut: try reader.varint())
        case .tenant: self = .tenant(try CopiedTenant(reading: &reader))
        case .labels: self = .labels(copy: try reader.take(reader.remaining))
        case .series:
            let position = try reader.position()
            self = .series(at: position, copy: try reader.take(reader.remaining))
        case .interrupted: self = .interrupted
        case .end: self = .end
        }
        guard reader.remaining == 0 else { throw .invalidField("end", offset: reader.offset) }
    }

    private static func header(_ kind: Kind, _ position: LogPosition) -> [UInt8] {
        var bytes = [kind.rawValue]
        bytes.append(position)
        return bytes
    }

    fileprivate static func tenantHeader(_ position: LogPosition) -> [UInt8] {
        header(.tenant, position)
    }
}

/// A tenant's in-memory state other than its series.
struct CopiedTenant {
    let tenant: TenantID
    /// The copy includes the effects of all log records before this position.
    let position: LogPosition
    /// The oldest log segment that may have exemplars or metadata that are still needed.
    let oldestSegment: UInt64
    /// The head's windows and pending cuts, in the form that `Head.restore` reads.
    let outline: UnsafeRawBufferPointer
    /// Log records with exemplars and metadata.
    let records: [UnsafeRawBufferPointer]

    static func encode(
        _ tenant: TenantID,
        at position: LogPosition,
        oldestSegment: UInt64,
        outline: [UInt8],
        records: [[UInt8]]
    ) -> [UInt8] {
        var bytes = CheckpointRecord.tenantHeader(position)
        bytes.append(sized: Array(tenant.name.utf8))
        bytes.appendVarint(oldestSegment)
        bytes.append(sized: outline)
        bytes.appendVarint(UInt64(records.count))
        for record in records { bytes.append(sized: record) }
        return bytes
    }

    fileprivate init(
        reading reader: inout ByteReader<StoredBytesError>
    ) throws(StoredBytesError) {
        position = try reader.position()
        let name = String(decoding: try reader.sized(), as: UTF8.self)
        guard let tenant = try? TenantID(name) else {
            throw .invalidField("tenant", offset: reader.offset)
        }
        self.tenant = tenant
        oldestSegment = try reader.varint()
        outline = try reader.sized()
        var records: [UnsafeRawBufferPointer] = []
        for _ in 0..<(try reader.varint()) { records.append(try reader.sized()) }
        self.records = records
    }
}

extension [UInt8] {
    fileprivate mutating func append(_ position: LogPosition) {
        appendVarint(position.segment)
        appendVarint(UInt64(position.offset))
    }

    fileprivate mutating func append(sized bytes: [UInt8]) {
        appendVarint(UInt64(bytes.count))
        append(contentsOf: bytes)
    }
}

extension ByteReader<StoredBytesError> {
    fileprivate mutating func position() throws(StoredBytesError) -> LogPosition {
        let segment = try varint()
        return LogPosition(segment: segment, offset: Int(clamping: try varint()))
    }

    fileprivate mutating func sized() throws(StoredBytesError) -> UnsafeRawBufferPointer {
        try take(Int(clamping: try varint()))
    }
}
