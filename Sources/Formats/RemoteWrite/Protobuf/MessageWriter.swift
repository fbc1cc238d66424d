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
        bytes.appendVarint(field << 3 | 1)
        bytes.appendFixed(value.bitPattern)
    }

    /// A packed list.
    package mutating func doubles(_ field: UInt64, _ values: [Double]) {
        guard !values.isEmpty else { return }
        bytes.appendVarint(field << 3 | 2)
        bytes.appendVarint(UInt64(8 * values.count))
        for value in values { bytes.appendFixed(value.bitPattern) }
    }

    /// A string, or a message that is encoded already.
    package mutating func bytes(_ field: UInt64, _ value: some Collection<UInt8>) {
        bytes.appendVarint(field << 3 | 2)
        bytes.appendVarint(UInt64(value.count))
        bytes.append(contentsOf: value)
    }

    /// Fields that are encoded already.
    package mutating func raw(_ fields: [UInt8]) { bytes.append(contentsOf: fields) }

    /// A message with what the closure writes.
    package mutating func message(_ field: UInt64, _ body: (inout MessageWriter) -> Void) {
        bytes.appendVarint(field << 3 | 2)
        let start = bytes.count
        body(&self)
        // The length is known only now. Most messages have less than 128 bytes, which are quickly moved.
        var length: [UInt8] = []
        length.appendVarint(UInt64(bytes.count - start))
        bytes.insert(contentsOf: length, at: start)
    }

    package mutating func removeAll() { bytes.removeAll(keepingCapacity: true) }
}
