internal import RemoteWrite

/// A file of a block that is written from its beginning to its end.
struct BlockFileWriter {
    let name: String
    /// Buffered bytes that have not been passed to the output yet.
    var pending: [UInt8] = []
    private var writtenSize = 0

    /// The buffer size in bytes at which ``flushIfFull(to:)`` flushes.
    private static let partSize = 1 << 20

    init(_ name: String) { self.name = name }

    /// The file offset of the next byte.
    var position: Int { writtenSize + pending.count }

    mutating func align(to multiple: Int) {
        pending += repeatElement(0, count: (multiple - position % multiple) % multiple)
    }

    /// Appends bytes and their checksum.
    mutating func append(checked content: [UInt8]) {
        pending += content
        pending.appendBigEndian(CRC32C.checksum(of: content))
    }

    /// Appends a section of the index: its length, its content and a checksum.
    mutating func append(section content: [UInt8]) throws(BlockTooLarge) {
        guard let size = UInt32(exactly: content.count) else { throw BlockTooLarge() }
        pending.appendBigEndian(size)
        append(checked: content)
    }

    mutating func flushIfFull(to output: PrometheusBlockWriter.Output) throws {
        if pending.count >= Self.partSize { try flush(to: output) }
    }

    mutating func flush(to output: PrometheusBlockWriter.Output) throws {
        try output(name, pending)
        writtenSize += pending.count
        pending.removeAll(keepingCapacity: true)
    }
}

/// A block has more series or labels than its index can address.
package struct BlockTooLarge: Error, CustomStringConvertible {
    package var description: String { "the index of a block is larger than its format allows" }
}

extension [UInt8] {
    mutating func appendBigEndian(_ value: some FixedWidthInteger) {
        Swift.withUnsafeBytes(of: value.bigEndian) { append(contentsOf: $0) }
    }
}
