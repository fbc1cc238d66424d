/// Exemplars as bytes, for log records, messages and blocks.
///
/// | Field | Encoding |
/// | --- | --- |
/// | Timestamp minus a base | Signed varint; the subtraction wraps around |
/// | Value | Bit pattern as u64 |
/// | Size of the labels | Varint, 1 to ``Exemplar/maximumKeySize`` |
/// | Labels | A series key |
public enum ExemplarBytes {
    /// The size of the smallest exemplar, whose only label has a name and a value of one character.
    public static let minimumSize = 18

    /// - Parameter base: The time in ms that the exemplar's timestamp is stored relative to, usually the timestamp of
    ///   the previous exemplar.
    /// - Precondition: The exemplar is ``Exemplar/isStorable``.
    public static func append(_ exemplar: Exemplar, after base: Int64, to out: inout [UInt8]) {
        precondition(exemplar.isStorable, "an exemplar that no encoding can hold")
        out.appendSignedVarint(exemplar.timestamp &- base)
        out.appendFixed(exemplar.value.bitPattern)
        out.appendVarint(UInt64(exemplar.labels.key.count))
        out.append(contentsOf: exemplar.labels.key)
    }

    /// Reads an exemplar at the beginning of untrusted bytes.
    ///
    /// - Returns: The exemplar, which is storable, and its size in bytes.
    public static func read(
        _ bytes: UnsafeRawBufferPointer,
        after base: Int64
    ) throws(StoredBytesError) -> (exemplar: Exemplar, size: Int) {
        var reader = ByteReader<StoredBytesError>(bytes)
        let timestamp = base &+ (try reader.signedVarint())
        let value = Double(bitPattern: try reader.fixed64())
        let start = reader.offset
        let key = try reader.sized("labels", limit: Exemplar.maximumKeySize)
        guard let labels = try? Labels(validating: Array(key)) else {
            throw .invalidField("labels", offset: start)
        }
        let exemplar = Exemplar(labels: labels, timestamp: timestamp, value: value)
        guard exemplar.isStorable else { throw .invalidField("labels", offset: start) }
        return (exemplar, reader.offset)
    }
}
