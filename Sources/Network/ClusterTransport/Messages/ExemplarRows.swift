internal import ClusterInterface
internal import MetricsModel

/// The exemplars of a batch, which follow its histograms in a ``PushMessage``.
///
/// | Type | Content |
/// | --- | --- |
/// | u32 | Number of exemplars |
/// | u32 | Size of the encoded exemplars in bytes |
/// | u32 per row | Index one past the row's last exemplar |
/// | ``ExemplarBytes`` per exemplar | The exemplar |
///
/// The first exemplar's timestamp is absolute. Each later timestamp is relative to the previous one.
struct ExemplarRows {
    private let batch: WriteBatch
    private let bytes: [UInt8]

    init(_ batch: WriteBatch) {
        self.batch = batch
        bytes = batch.exemplars.encoded
    }

    /// Whether the batch has exemplars.
    static func isNeeded(_ batch: WriteBatch) -> Bool { !batch.exemplarEnds.isEmpty }

    var size: Int { 8 + batch.rowCount * 4 + bytes.count }

    func write(into writer: inout RPCWriter) {
        writer.integer(UInt32(batch.exemplars.count))
        writer.integer(UInt32(bytes.count))
        writer.column(batch.exemplarEnds)
        writer.bytes(bytes)
    }

    /// Reads the exemplars into a batch whose rows have already been read.
    static func read(
        from reader: inout RPCReader,
        into batch: inout WriteBatch
    ) throws(RPCMessageError) {
        let count = try reader.count(itemsOfAtLeast: ExemplarBytes.minimumSize)
        let size = Int(try reader.integer(UInt32.self))
        batch.exemplarEnds = try reader.column(batch.rowCount)
        batch.exemplars = try reader.exemplars(count, size: size)
    }
}

/// The metadata of a batch, which follows its exemplars in a ``PushMessage``.
///
/// | Type | Content |
/// | --- | --- |
/// | u32 | Number of entries |
/// | u32 | Size of the encoded entries in bytes |
/// | ``MetadataBytes`` per entry | The entry |
struct MetadataEntries {
    private let count: Int
    private let bytes: [UInt8]

    init(_ entries: [MetricMetadata]) {
        var bytes: [UInt8] = []
        for entry in entries { MetadataBytes.append(entry, to: &bytes) }
        self.bytes = bytes
        count = entries.count
    }

    var size: Int { 8 + bytes.count }

    func write(into writer: inout RPCWriter) {
        writer.integer(UInt32(count))
        writer.integer(UInt32(bytes.count))
        writer.bytes(bytes)
    }

    static func read(from reader: inout RPCReader) throws(RPCMessageError) -> [MetricMetadata] {
        let count = try reader.count(itemsOfAtLeast: MetadataBytes.minimumSize)
        let size = Int(try reader.integer(UInt32.self))
        let bytes = try reader.bytes(size)
        var entries: [MetricMetadata] = []
        entries.reserveCapacity(count)
        var position = 0
        for _ in 0..<count {
            let (entry, length) = try bytes.stored(at: position) {
                (bytes) throws(StoredBytesError) in try MetadataBytes.read(bytes)
            }
            entries.append(entry)
            position += length
        }
        guard position == bytes.count else { throw .trailingBytes(bytes.count - position) }
        return entries
    }
}

extension [Exemplar] {
    /// The encoded exemplars; each timestamp is relative to the previous one.
    var encoded: [UInt8] {
        var bytes: [UInt8] = []
        var timestamp: Int64 = 0
        for exemplar in self {
            ExemplarBytes.append(exemplar, after: timestamp, to: &bytes)
            timestamp = exemplar.timestamp
        }
        return bytes
    }
}

extension RPCReader {
    /// Reads exemplars in the format of ``Swift/Array/encoded``.
    ///
    /// The caller has checked that the rest of the message is large enough for `count` exemplars.
    mutating func exemplars(_ count: Int, size: Int) throws(RPCMessageError) -> [Exemplar] {
        let bytes = try bytes(size)
        var exemplars: [Exemplar] = []
        exemplars.reserveCapacity(count)
        var position = 0
        var timestamp: Int64 = 0
        for _ in 0..<count {
            let (exemplar, length) = try bytes.stored(at: position) {
                (bytes) throws(StoredBytesError) in
                try ExemplarBytes.read(bytes, after: timestamp)
            }
            exemplars.append(exemplar)
            timestamp = exemplar.timestamp
            position += length
        }
        guard position == bytes.count else { throw .trailingBytes(bytes.count - position) }
        return exemplars
    }
}

extension [UInt8] {
    /// Decodes a variable-length value at `position`, and returns it with its length in bytes.
    fileprivate func stored<Value>(
        at position: Int,
        _ read: (UnsafeRawBufferPointer) throws(StoredBytesError) -> (Value, Int)
    ) throws(RPCMessageError) -> (Value, Int) {
        try withUnsafeBufferPointer { (bytes) throws(RPCMessageError) -> (Value, Int) in
            let rest = UnsafeBufferPointer(rebasing: bytes[position...])
            do throws(StoredBytesError) {
                return try read(UnsafeRawBufferPointer(rest))
            } catch {
                throw .invalidExemplar(error)
            }
        }
    }
}
