internal import MetricsModel

/// Writes protobuf fields; ``WireReader`` reads them.
package struct MessageWriter: Sendable {
    package private(set) var bytes: [UInt8] = []

    package init() {}

    package mutating func varint(_ field: UInt64, _ value: UInt64) {
        bytes.appendVarint(field << 3)
        bytes.appendVarint(value)
    }

    package mutating func signedVarint(_ field: UInt64, _ value: Int64) {
        bytes.appendVarint(field << 3)
        bytes.appendSignedVarint(value)
    }

    package mutating func double(_ field: UInt64, _ value: Double) {
        fixed64(field, value.bitPattern)
    }

    package mutating func fixed64(_ field: UInt64, _ value: UInt64) {
        bytes.appendVarint(field << 3 | 1)
        bytes.appendFixed(value)
    }

    /// Writes a packed repeated field; nothing if `values` is empty.
    package mutating func doubles(_ field: UInt64, _ values: [Double]) {
        guard !values.isEmpty else { return }
        bytes.appendVarint(field << 3 | 2)
        bytes.appendVarint(UInt64(8 * values.count))
        for value in values { bytes.appendFixed(value.bitPattern) }
    }

    /// Writes a string field, or a message that is already encoded.
    package mutating func bytes(_ field: UInt64, _ value: some Collection<UInt8>) {
        bytes.appendVarint(field << 3 | 2)
        bytes.appendVarint(UInt64(value.count))
        bytes.append(contentsOf: value)
    }

    /// Appends fields that are already encoded.
    package mutating func raw(_ fields: [UInt8]) { bytes.append(contentsOf: fields) }

    /// Writes a nested message, whose fields the closure writes.
    package mutating func message(
        _ field: UInt64,
        _ body: (inout MessageWriter) throws -> Void
    ) rethrows {
        bytes.appendVarint(field << 3 | 2)
        // Reserve one byte for the size, which is enough for most messages.
        bytes.append(0)
        let start = bytes.count
        try body(&self)
        let size = bytes.count - start
        guard size >= 0x80 else {
            bytes[start - 1] = UInt8(size)
            return
        }
        var prefix: [UInt8] = []
        prefix.appendVarint(UInt64(size))
        bytes.replaceSubrange(start - 1..<start, with: prefix)
    }

    package mutating func removeAll() { bytes.removeAll(keepingCapacity: true) }
}
