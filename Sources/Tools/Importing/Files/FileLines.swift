internal import Glibc
internal import TextFormats

/// Reads the lines of a file; a line that is larger than the buffer is collected in a temporary file.
final class FileLines {
    struct Line {
        /// The line without the line feed; valid until the next line is read.
        let bytes: TextBytes
        /// The line number, starting at 1.
        let number: Int
        /// Whether the line ends with a line feed, which only the last line may lack.
        let hasEnd: Bool
    }

    /// The maximum size of a line in bytes, enough for about 200 million samples in JSON.
    static let maximumLineSize = 4 << 30

    let content: FileContent
    private let buffer: UnsafeMutableBufferPointer<UInt8>
    /// The number of bytes in the buffer, which is full except at the end of the file.
    private var count = 0

    init(_ content: FileContent, bufferSize: Int) throws {
        self.content = content
        buffer = .allocate(capacity: bufferSize)
        count = try content.read(into: UnsafeMutableRawBufferPointer(buffer))
    }

    deinit { buffer.deallocate() }

    /// The first bytes of the file; valid only before the lines are read.
    var beginning: TextBytes { TextBytes(rebasing: buffer[..<count]) }

    /// Reads all lines; if compressed data is truncated, its incomplete last line is skipped.
    ///
    /// - Parameter use: Called with each line and a closure that releases memory. If the line is so long that it is
    ///   mapped from a temporary file, calling the closure frees the memory pages that have been read so far.
    @inline(__always)
    func read(for context: ImportContext, _ use: (Line, () -> Void) throws -> Void) throws {
        var number = 1
        var long: TemporaryFile?
        while true {
            let isLast = count < buffer.count
            var rest = beginning
            while let size = Self.firstLineSize(of: rest)
                ?? (isLast && !content.isCutOff && (!rest.isEmpty || long != nil)
                    ? rest.count : nil)
            {
                let (bytes, hasEnd) = (TextBytes(rebasing: rest[..<size]), size < rest.count)
                if let file = long.take() {
                    try file.append(Array(bytes))
                    try file.withBytes {
                        try use(Line(bytes: $0, number: number, hasEnd: hasEnd), $1)
                    }
                } else {
                    try use(Line(bytes: bytes, number: number, hasEnd: hasEnd)) {}
                }
                rest = TextBytes(rebasing: rest.dropFirst(size + 1))
                number += 1
            }
            guard !isLast else { break }
            if rest.count == buffer.count {
                long = try collect(rest, ofLine: number, in: long, for: context)
                rest = TextBytes(start: nil, count: 0)
            }
            try refill(keeping: rest)
            if let progress = content.progress { context.progress(progress) }
        }
        if content.isCutOff { context.fail("the file is cut off in line \(number)") }
    }

    @inline(__always)
    private static func firstLineSize(of bytes: TextBytes) -> Int? {
        guard let base = bytes.baseAddress, let end = memchr(base, 0x0a, bytes.count) else {
            return nil
        }
        return UnsafeRawPointer(end) - UnsafeRawPointer(base)
    }

    private func collect(
        _ part: TextBytes,
        ofLine number: Int,
        in begun: TemporaryFile?,
        for context: ImportContext
    ) throws -> TemporaryFile {
        let file = try begun ?? TemporaryFile(directory: context.temporaryDirectory)
        guard file.size + part.count <= Self.maximumLineSize else {
            throw FileError.lineTooLong(number: number, limit: Self.maximumLineSize)
        }
        try file.append(Array(part))
        return file
    }

    private func refill(keeping rest: TextBytes) throws {
        try Task.checkCancellation()
        let memory = UnsafeMutableRawBufferPointer(buffer)
        memory.copyMemory(from: UnsafeRawBufferPointer(rest))
        count = rest.count + (try content.read(into: .init(rebasing: memory[rest.count...])))
    }
}
