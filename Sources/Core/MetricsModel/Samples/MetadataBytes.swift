/// Metadata of one metric as bytes, for log records, messages and blocks.
///
/// | Field | Encoding |
/// | --- | --- |
/// | Kind | One byte |
/// | Name, help, unit | For each, its size as a varint, then its UTF-8 bytes |
public enum MetadataBytes {
    /// The size of the smallest entry.
    public static let minimumSize = 5

    /// - Precondition: The entry is ``MetricMetadata/isStorable``.
    public static func append(_ metadata: MetricMetadata, to out: inout [UInt8]) {
        precondition(metadata.isStorable, "metadata that no encoding can hold")
        out.append(metadata.kind.rawValue)
        for text in [metadata.name, metadata.help, metadata.unit] {
            out.appendVarint(UInt64(text.utf8.count))
            out.append(contentsOf: text.utf8)
        }
    }

    /// Reads an entry at the beginning of untrusted bytes.
    ///
    /// - Returns: The entry, which is storable, and its size in bytes.
    public static func read(
        _ bytes: UnsafeRawBufferPointer
    ) throws(StoredBytesError) -> (metadata: MetricMetadata, size: Int) {
        var reader = ByteReader<StoredBytesError>(bytes)
        guard let kind = MetricMetadata.Kind(rawValue: try reader.byte()) else {
            throw .invalidField("kind", offset: 0)
        }
        let start = reader.offset
        let name = try text("name", &reader)
        guard !name.isEmpty else { throw .invalidField("name", offset: start) }
        let help = try text("help", &reader)
        let unit = try text("unit", &reader)
        return (MetricMetadata(name: name, kind: kind, help: help, unit: unit), reader.offset)
    }

    private static func text(
        _ field: String,
        _ reader: inout ByteReader<StoredBytesError>
    ) throws(StoredBytesError) -> String {
        let start = reader.offset
        let bytes = try reader.sized(field, limit: MetricMetadata.maximumTextSize)
        guard let text = String(validating: bytes, as: UTF8.self) else {
            throw .invalidField(field, offset: start)
        }
        return text
    }
}
