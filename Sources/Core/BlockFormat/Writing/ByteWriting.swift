internal import MetricsModel

/// Writes the field types that are specific to blocks.
extension [UInt8] {
    /// Appends a base-128 varint of a number that is not negative.
    mutating func appendVarint(_ value: Int) {
        appendVarint(UInt64(value))
    }

    /// Appends the number of bytes, and then the bytes.
    mutating func appendSized(_ bytes: [UInt8]) {
        appendVarint(bytes.count)
        append(contentsOf: bytes)
    }
}
