internal import Glibc
internal import WriteAheadLog

/// A segment that is being written.
struct SegmentFile: ~Copyable {
    let number: UInt64
    let frame: RecordFrame
    /// Bytes written so far.
    ///
    /// The file may be longer; the rest is zeros.
    private(set) var size = SegmentHeader.size
    /// The number of bytes of disk space that are reserved for the file so far.
    private var capacity: Int
    /// The offset up to which the file has been written, including the zeros written ahead of the records.
    private var filled = 0
    /// How many bytes are reserved at a time.
    private let step: Int
    private let handle: Int32
    private let path: String
    private let calls: LogFileCalls

    /// The maximum number of bytes that are reserved at a time.
    ///
    /// The amount is limited because a replay also has to read the reserved bytes that were never used.
    private static let largestStep = 16 << 20
    /// The number of zero bytes that are written ahead of the records.
    ///
    /// The first write to a reserved disk block changes file system metadata, which the next sync has to write too.
    /// Writing zeros ahead pays that cost for many blocks at once. A later sync of records in those blocks then takes
    /// half as long.
    private static let aheadSize = 1 << 20
    /// The buffer for one write of zeros.
    ///
    /// The buffer is small because the kernel's page cache keeps the bytes of one write together as a unit. If a record
    /// later overwrites a part of that unit, the next sync examines all disk blocks of the unit. Small units therefore
    /// keep syncs fast.
    private static let zeros = [UInt8](repeating: 0, count: 64 << 10)

    /// Creates a segment file with reserved space.
    ///
    /// Its header and its directory entry are durable on return.
    ///
    /// - Parameter capacity: The usual size in bytes of a full segment.
    static func create(
        number: UInt64,
        salt: UInt64,
        capacity: Int,
        in directory: LogDirectory,
        _ calls: LogFileCalls
    ) throws(FileLogError) -> SegmentFile {
        let step = min(capacity, largestStep)
        let unfinished = directory.unfinishedPath(.segment, number)
        let handle = open(unfinished, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o640)
        guard handle >= 0 else {
            throw .system(operation: "create", path: unfinished, code: errno)
        }
        let file = SegmentFile(
            number: number,
            salt: salt,
            handle: handle,
            path: directory.path(ofSegment: number),
            step: step,
            calls
        )
        let code = calls.allocate(handle, 0, step)
        guard code == 0 else {
            unlink(unfinished)
            throw .system(operation: "allocate", path: unfinished, code: code)
        }
        let header = SegmentHeader(number: number, salt: salt).bytes
        try header.span.withUnsafeBytes { (bytes) throws(FileLogError) in
            try file.writeAll(bytes, at: 0)
        }
        try file.sync()
        try directory.publish(.segment, number)
        try directory.sync(calls)
        directory.extent.begin(number, calls)
        return file
    }

    private init(
        number: UInt64,
        salt: UInt64,
        handle: Int32,
        path: String,
        step: Int,
        _ calls: LogFileCalls
    ) {
        self.number = number
        self.step = step
        capacity = step
        self.handle = handle
        self.path = path
        self.calls = calls
        frame = RecordFrame(salt: salt)
    }

    deinit { close(handle) }

    /// Appends frames.
    mutating func append(_ frames: [UInt8]) throws(FileLogError) {
        let start = size
        try reserve(start + frames.count)
        try frames.span.withUnsafeBytes { (bytes) throws(FileLogError) in
            try writeAll(bytes, at: start)
        }
        size += frames.count
        try fillAhead()
    }

    /// Writes more zeros ahead once the frames have passed the end of the zeros written earlier.
    private mutating func fillAhead() throws(FileLogError) {
        guard size > filled else { return }
        let end = min(size + Self.aheadSize, capacity)
        try Self.zeros.span.withUnsafeBytes { (zeros) throws(FileLogError) in
            for start in stride(from: size, to: end, by: zeros.count) {
                try writeAll(UnsafeRawBufferPointer(rebasing: zeros.prefix(end - start)), at: start)
            }
        }
        filled = end
    }

    func sync() throws(FileLogError) {
        let code = calls.sync(handle)
        // Never retry a failed sync, because the retry may succeed even though the data was lost.
        guard code == 0 else {
            throw .system(operation: "sync", path: path, offset: size, code: code)
        }
    }

    /// Frees the reserved space that was not used, and syncs.
    func finish() throws(FileLogError) {
        guard ftruncate(handle, off_t(size)) == 0 else {
            throw .system(operation: "truncate", path: path, offset: size, code: errno)
        }
        try sync()
    }

    /// Reserves more disk space if the file's reserved size is less than `wanted` bytes.
    private mutating func reserve(_ wanted: Int) throws(FileLogError) {
        guard wanted > capacity else { return }
        let larger = (wanted + step - 1) / step * step
        let code = calls.allocate(handle, capacity, larger - capacity)
        guard code == 0 else {
            throw .system(operation: "allocate", path: path, offset: capacity, code: code)
        }
        capacity = larger
    }

    private func writeAll(
        _ bytes: UnsafeRawBufferPointer,
        at offset: Int
    ) throws(FileLogError) {
        try calls.writeAll(bytes, to: handle, at: offset, path: path)
    }
}
