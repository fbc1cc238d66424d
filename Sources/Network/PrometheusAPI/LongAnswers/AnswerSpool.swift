internal import Foundation
internal import Hummingbird
internal import NIOCore

/// Bytes of a long answer: the last ones in memory, and all before them in a file.
///
/// A client can read them as slowly as it wants, and costs no more memory than ``memorySize``.
struct AnswerSpool: Sendable {
    /// Most bytes of an answer in memory.
    static let memorySize = 1 << 20
    /// Bytes that are read from the file for each write to the client.
    private static let partSize = 256 << 10

    private let directories: [String]
    private var file: SpoolFile?
    /// Bytes in the file.
    private var stored = 0
    private var last = ByteBuffer()

    /// - Parameter directories: Where the file can be, the best one first.
    init(in directories: [String]) { self.directories = directories }

    /// The given directory, and then the one of the system for temporary files.
    static func directories(_ preferred: String?) -> [String] {
        [preferred, FileManager.default.temporaryDirectory.path].compactMap(\.self)
    }

    /// A body that does not stay in memory if it is long, unless no file can be written.
    static func body(
        _ bytes: ByteBuffer,
        in directories: [String],
        to connection: (any Channel)?
    ) -> ResponseBody {
        var spool = AnswerSpool(in: directories)
        guard bytes.readableBytes > memorySize, (try? spool.append(bytes)) != nil else {
            return ResponseBody(byteBuffer: bytes)
        }
        return spool.body(to: connection)
    }

    var count: Int { stored + last.readableBytes }

    /// - Throws: ``SpoolFile/Failure``.
    mutating func append(_ bytes: ByteBuffer) throws {
        try bytes.withUnsafeReadableBytes { try append($0) }
    }

    /// - Throws: ``SpoolFile/Failure``.
    mutating func append(_ bytes: [UInt8]) throws { try bytes.withUnsafeBytes { try append($0) } }

    private mutating func append(_ bytes: UnsafeRawBufferPointer) throws {
        guard last.readableBytes + bytes.count > Self.memorySize else {
            last.writeBytes(bytes)
            return
        }
        let file = try self.file ?? SpoolFile(in: directories)
        self.file = file
        try last.withUnsafeReadableBytes { try file.append($0) }
        try file.append(bytes)
        stored += last.readableBytes + bytes.count
        last = ByteBuffer()
    }

    /// Bytes from an offset on, as many as one write to the client should have.
    private func part(of range: Range<Int>) throws -> ByteBuffer {
        guard range.lowerBound < stored, let file else {
            let start = last.readerIndex + range.lowerBound - stored
            return last.getSlice(at: start, length: range.count) ?? ByteBuffer()
        }
        let end = min(range.upperBound, stored, range.lowerBound + Self.partSize)
        return try file.read(range.lowerBound..<end)
    }

    /// A body of these bytes, with others before some of them.
    ///
    /// - Parameters:
    ///   - insertions: By ascending offset.
    ///   - connection: Where the client reads; nil in tests.
    func body(
        inserting insertions: [(offset: Int, bytes: [UInt8])] = [],
        to connection: (any Channel)?
    ) -> ResponseBody {
        let (spool, count) = (self, count)
        let length = insertions.reduce(count) { $0 + $1.bytes.count }
        return ResponseBody(contentLength: length) { writer in
            var offset = 0
            for (next, bytes) in insertions + [(count, [])] {
                while offset < next {
                    let part = try spool.part(of: offset..<next)
                    try await writer.write(part)
                    // The writer waits for a slow client only once the event loop has seen what was written before.
                    try await connection?.eventLoop.submit {}.get()
                    offset += part.readableBytes
                }
                if !bytes.isEmpty { try await writer.write(ByteBuffer(bytes: bytes)) }
            }
            try await writer.finish(nil)
        }
    }
}
