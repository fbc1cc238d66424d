internal import Foundation
internal import Hummingbird
internal import NIOCore
internal import Scheduling

/// Buffers a long response: the newest bytes in memory, and all earlier bytes in a temporary file.
///
/// However slowly a client reads, the buffer needs no more memory than ``memorySize``.
struct AnswerSpool: Sendable {
    /// The maximum number of response bytes kept in memory.
    static let memorySize = 1 << 20
    /// The number of bytes that are read from the file for each write to the client.
    private static let partSize = 256 << 10

    private let directories: [String]
    private let memory: RequestMemory
    /// The memory claim for the buffered bytes and for the part that is being sent to the client.
    private let claim: MemoryClaim
    private var file: SpoolFile?
    /// Bytes in the file.
    private var stored = 0
    private var last = ByteBuffer()

    /// - Parameter directories: The candidate directories for the file, in order of preference.
    init(in directories: [String], _ memory: RequestMemory) {
        self.directories = directories
        self.memory = memory
        claim = memory.ledger.claim(of: memory.tenant, for: .responses)
    }

    /// Returns the given directory, followed by the system's temporary directory.
    static func directories(_ preferred: String?) -> [String] {
        [preferred, FileManager.default.temporaryDirectory.path].compactMap(\.self)
    }

    /// Makes a response body; a long body moves to a file, or stays in memory if no file can be written.
    ///
    /// - Throws: ``MemoryShortage`` if too many responses of the tenant wait for their clients.
    static func body(
        _ bytes: ByteBuffer,
        in directories: [String],
        _ context: APIContext
    ) throws -> ResponseBody {
        var spool = AnswerSpool(in: directories, context.memory)
        if bytes.readableBytes > memorySize {
            do {
                try spool.append(bytes)
                return spool.body(to: context.connection)
            } catch is SpoolFile.Failure {
                spool = AnswerSpool(in: directories, context.memory)
            }
        }
        try spool.claim.take(bytes.storageCapacity)
        spool.last = bytes
        return spool.body(to: context.connection)
    }

    var count: Int { stored + last.readableBytes }

    /// - Throws: ``SpoolFile/Failure``, ``MemoryShortage``.
    mutating func append(_ bytes: ByteBuffer) throws {
        try bytes.withUnsafeReadableBytes { try append($0) }
    }

    /// - Throws: ``SpoolFile/Failure``, ``MemoryShortage``.
    mutating func append(_ bytes: [UInt8]) throws { try bytes.withUnsafeBytes { try append($0) } }

    private mutating func append(_ bytes: UnsafeRawBufferPointer) throws {
        guard last.readableBytes + bytes.count > Self.memorySize else {
            try claim.cover(last.readableBytes + bytes.count + (file == nil ? 0 : Self.partSize))
            last.writeBytes(bytes)
            return
        }
        try claim.cover(Self.partSize)
        let file = try self.file ?? SpoolFile(in: directories, claim: memory.spoolClaim)
        self.file = file
        try last.withUnsafeReadableBytes { try file.append($0) }
        try file.append(bytes)
        stored += last.readableBytes + bytes.count
        last = ByteBuffer()
    }

    /// Makes a response body of the spooled bytes, with other bytes inserted at some offsets.
    ///
    /// - Parameters:
    ///   - insertions: The bytes to insert and their offsets in the spooled bytes, sorted by offset.
    ///   - connection: The channel to the client; nil in tests.
    func body(
        inserting insertions: [(offset: Int, bytes: [UInt8])] = [],
        to connection: (any Channel)?
    ) -> ResponseBody {
        memory.isResponseSpooled = true
        let (spool, count) = (Contents(file: file, stored: stored, last: last, claim: claim), count)
        let length = insertions.reduce(count) { $0 + $1.bytes.count }
        return ResponseBody(contentLength: length) { writer in
            var offset = 0
            for (next, bytes) in insertions + [(count, [])] {
                while offset < next {
                    let part = try spool.part(of: offset..<next)
                    try await writer.write(part)
                    // Wait until the event loop has processed this write. Only then does the channel apply backpressure
                    // to the next write.
                    try await connection?.eventLoop.submit {}.get()
                    offset += part.readableBytes
                }
                if !bytes.isEmpty { try await writer.write(ByteBuffer(bytes: bytes)) }
            }
            try await writer.finish(nil)
        }
    }

    /// The data of a response body.
    ///
    /// It has its own memory claim, because the client may still be reading it after the request's memory has been
    /// released.
    private struct Contents {
        let file: SpoolFile?
        let stored: Int
        let last: ByteBuffer
        let claim: MemoryClaim

        /// Returns the bytes for the next write to the client, from the start of `range`.
        func part(of range: Range<Int>) throws -> ByteBuffer {
            guard range.lowerBound < stored, let file else {
                let start = last.readerIndex + range.lowerBound - stored
                // A write of any size returns at once, and only the next write waits for the client. The memory claim
                // is released after the last write, possibly before the client has read those bytes. So if more than
                // 64 KiB remain, keep the last kilobyte for a separate write, which waits for the client.
                let count = range.count > 64 << 10 ? range.count - 1024 : range.count
                return last.getSlice(at: start, length: count) ?? ByteBuffer()
            }
            let end = min(range.upperBound, stored, range.lowerBound + AnswerSpool.partSize)
            return try file.read(range.lowerBound..<end)
        }
    }
}
