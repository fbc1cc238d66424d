/// Writes the fields of Prometheus' files, without any code of the readers under test.
package struct PrometheusBytes {
    package var bytes: [UInt8] = []

    package static func make(_ write: (inout PrometheusBytes) -> Void) -> [UInt8] {
        var writer = PrometheusBytes()
        write(&writer)
        return writer.bytes
    }

    package mutating func fixed(_ number: some FixedWidthInteger) {
        withUnsafeBytes(of: number.bigEndian) { bytes += $0 }
    }

    package mutating func unsigned(_ number: some BinaryInteger) {
        var rest = UInt64(truncatingIfNeeded: number)
        while rest >= 0x80 {
            bytes.append(UInt8(rest & 0x7f) | 0x80)
            rest >>= 7
        }
        bytes.append(UInt8(rest))
    }

    package mutating func signed(_ number: Int64) { unsigned(number << 1 ^ number >> 63) }

    package mutating func text(_ text: String) {
        unsigned(text.utf8.count)
        bytes += text.utf8
    }

    package mutating func labels(_ labels: [(String, String)]) {
        unsigned(labels.count)
        for (name, value) in labels {
            text(name)
            text(value)
        }
    }

    /// Writes bytes and their checksum.
    package mutating func checked(_ content: [UInt8]) {
        bytes += content
        fixed(Self.checksum(content))
    }

    /// Writes a section of an index, and returns its offset.
    package mutating func section(_ write: (inout PrometheusBytes) -> Void) -> Int {
        let (offset, content) = (bytes.count, Self.make(write))
        fixed(UInt32(content.count))
        checked(content)
        return offset
    }

    package static func checksum(_ bytes: [UInt8]) -> UInt32 {
        var rest = UInt32.max
        for byte in bytes { rest = rest >> 8 ^ table[Int(UInt8(rest & 0xff) ^ byte)] }
        return ~rest
    }

    private static let table: [UInt32] = (0..<256).map { (byte: UInt32) in
        var rest = byte
        for _ in 0..<8 { rest = rest & 1 == 0 ? rest >> 1 : rest >> 1 ^ 0x82f6_3b78 }
        return rest
    }
}
