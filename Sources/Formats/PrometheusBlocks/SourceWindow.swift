internal import MetricsModel
internal import RemoteWrite

/// A buffer that holds one part of a file in memory, and moves to whichever bytes are requested.
final class SourceWindow {
    let source: any ByteSource
    /// The size of the file.
    let size: Int
    private let readAhead: Int
    private var memory = UnsafeMutableRawBufferPointer(start: nil, count: 0)
    private var held = 0..<0

    /// The maximum size in bytes of a series entry, chunk or symbol; real ones take a few kilobytes.
    static let maximumPartSize = 64 << 20
    static let maximumVarintSize = 10
    private static let checksumSize = 4

    /// - Parameter readAhead: The minimum number of bytes to read from the file at once.
    init(_ source: any ByteSource, readAhead: Int = 16 << 10) {
        self.source = source
        self.readAhead = readAhead
        size = source.size
    }

    deinit { memory.deallocate() }

    /// Bytes of the file, which are valid until the next call.
    func bytes(at offset: Int, count: Int) throws(PrometheusFormatError) -> UnsafeRawBufferPointer {
        guard offset >= 0, offset <= size, count <= size - offset else {
            throw source.failure("the file is cut off: it has only \(size) bytes", at: offset)
        }
        if offset < held.lowerBound || offset + count > held.upperBound {
            let wanted = min(max(count, readAhead), size - offset)
            if wanted > memory.count {
                memory.deallocate()
                memory = .allocate(byteCount: wanted, alignment: 8)
            }
            held = 0..<0
            try source.read(at: offset, into: .init(rebasing: memory[..<wanted]))
            held = offset..<offset + wanted
        }
        let start = offset - held.lowerBound
        return UnsafeRawBufferPointer(rebasing: memory[start..<start + count])
    }

    /// Calls `read` with a reader over a byte range, and adds the file name and file offset to its errors.
    func fields<Result>(
        at offset: Int,
        count: Int,
        _ read: (inout FieldReader) throws(PrometheusFormatError) -> Result
    ) throws(PrometheusFormatError) -> Result {
        var reader = FieldReader(try bytes(at: offset, count: count))
        do {
            return try read(&reader)
        } catch {
            throw error.file.isEmpty ? error.placed(in: source.name, at: offset) : error
        }
    }

    func uint32(at offset: Int) throws(PrometheusFormatError) -> UInt32 {
        UInt32(bigEndian: try bytes(at: offset, count: 4).loadUnaligned(as: UInt32.self))
    }

    /// Reads a varint, and advances the offset.
    func varint(at offset: inout Int) throws(PrometheusFormatError) -> UInt64 {
        let count = max(1, min(Self.maximumVarintSize, size - offset))
        let (value, length) = try fields(at: offset, count: count) {
            reader throws(PrometheusFormatError) in (try reader.varint(), reader.offset)
        }
        offset += length
        return value
    }

    /// Reads a varint length at `offset`, and returns the range of that many bytes after it.
    func part(at offset: Int) throws(PrometheusFormatError) -> Range<Int> {
        var start = offset
        let length = try varint(at: &start)
        guard length <= UInt64(Self.maximumPartSize) else {
            throw source.failure(
                "a length of \(length) bytes is above the limit of \(Self.maximumPartSize)",
                at: offset
            )
        }
        return start..<start + Int(length)
    }

    /// Checks a byte range against the checksum that follows it in the file.
    ///
    /// If the range is small, it is still in the window afterwards and need not be read again.
    func verify(_ range: Range<Int>, of part: StaticString) throws(PrometheusFormatError) {
        var computed: UInt32 = 0
        var offset = range.lowerBound
        var stored: UInt32 = 0
        repeat {
            let count = min(range.upperBound - offset, 4 * readAhead)
            let piece = try bytes(at: offset, count: count + Self.checksumSize)
            computed = CRC32C.checksum(of: .init(rebasing: piece[..<count]), after: computed)
            stored = UInt32(bigEndian: piece.loadUnaligned(fromByteOffset: count, as: UInt32.self))
            offset += count
        } while offset < range.upperBound
        guard computed == stored else {
            throw source.failure("the checksum of \(part) is wrong", at: range.lowerBound)
        }
    }

    /// Verifies a section of an index, and returns where its content is.
    func section(
        at offset: Int,
        _ name: StaticString
    ) throws(PrometheusFormatError) -> Range<Int> {
        let length = Int(try uint32(at: offset))
        let content = offset + 4..<offset + 4 + length
        try verify(content, of: name)
        return content
    }

    /// Checks the magic number, and returns the version that follows it.
    func version(
        afterMagic magic: UInt32,
        known: ClosedRange<UInt8>
    ) throws(PrometheusFormatError) -> UInt8 {
        guard try uint32(at: 0) == magic else {
            throw source.failure("the file does not begin with its magic number", at: 0)
        }
        let version = try bytes(at: 4, count: 1)[0]
        guard known.contains(version) else {
            throw source.failure("version \(version) is unknown", at: 4)
        }
        return version
    }
}
