internal import Glibc

/// Reads a segment file through a window that moves forward.
///
/// A disk block that cannot be read is replaced by zeros and reported, so that the records around it are kept.
struct SegmentWindow: ~Copyable {
    /// The size of the file in bytes.
    let size: Int
    /// The position of the window in the file.
    private(set) var base = 0
    /// Offsets at which reading failed, with the error code.
    private(set) var unreadable: [(offset: Int, code: Int32)] = []
    private var buffer: UnsafeMutableRawBufferPointer
    private var count = 0
    private let handle: Int32
    private let calls: LogFileCalls

    /// How many bytes are read at a time.
    private static let readSize = 1 << 20
    /// The assumed size in bytes of a disk block; if a read fails, this many bytes are replaced by zeros.
    private static let blockSize = 4096

    static func open(
        _ path: String,
        _ calls: LogFileCalls
    ) throws(FileLogError) -> SegmentWindow {
        // The file is not mapped into memory, because a bad sector would then raise a signal.
        let handle = Glibc.open(path, O_RDONLY | O_CLOEXEC)
        guard handle >= 0 else { throw .system(operation: "open", path: path, code: errno) }
        var status = stat()
        guard fstat(handle, &status) == 0 else {
            let code = errno
            close(handle)
            throw .system(operation: "stat", path: path, code: code)
        }
        return SegmentWindow(handle, size: Int(status.st_size), calls)
    }

    private init(_ handle: Int32, size: Int, _ calls: LogFileCalls) {
        self.handle = handle
        self.size = size
        self.calls = calls
        buffer = .allocate(byteCount: 2 * Self.readSize, alignment: 16)
    }

    deinit {
        buffer.deallocate()
        close(handle)
    }

    /// Calls the body with the bytes of the window.
    func withBytes<Result>(_ body: (UnsafeRawBufferPointer) throws -> Result) rethrows -> Result {
        try body(UnsafeRawBufferPointer(rebasing: buffer[..<count]))
    }

    /// Moves the window so that it begins with a range's first byte and contains the range.
    ///
    /// - Parameter range: A range of the file that does not begin before the window.
    mutating func move(to range: Range<Int>) {
        let dropped = min(range.lowerBound - base, count)
        let kept = count - dropped
        let wanted = min(size - range.lowerBound, max(range.count, kept + Self.readSize))
        if wanted > buffer.count {
            grow(to: wanted, keeping: dropped..<count)
        } else {
            // Source and target may overlap.
            buffer.copyMemory(from: UnsafeRawBufferPointer(rebasing: buffer[dropped..<count]))
        }
        base = range.lowerBound
        count = kept
        while count < wanted { readOnce(atMost: wanted - count) }
    }

    private mutating func grow(to size: Int, keeping range: Range<Int>) {
        let larger = UnsafeMutableRawBufferPointer.allocate(byteCount: size, alignment: 16)
        larger.copyMemory(from: UnsafeRawBufferPointer(rebasing: buffer[range]))
        buffer.deallocate()
        buffer = larger
    }

    private mutating func readOnce(atMost limit: Int) {
        let offset = base + count
        let target = UnsafeMutableRawBufferPointer(rebasing: buffer[count..<count + limit])
        let size = calls.read(handle, target, offset)
        if size > 0 {
            count += size
            return
        }
        if size == -Int(EINTR) { return }
        // One bad disk block makes a large read fail as a whole, so retry the read in small parts.
        guard size == 0 || limit <= Self.blockSize else {
            let end = (offset / Self.blockSize + 1) * Self.blockSize
            readOnce(atMost: min(limit, end - offset))
            return
        }
        // The read has failed, or has returned nothing because the file has become shorter.
        unreadable.append((offset, size == 0 ? EIO : Int32(-size)))
        let zeros = min(limit, size == 0 ? limit : Self.blockSize)
        UnsafeMutableRawBufferPointer(rebasing: target[..<zeros])
            .initializeMemory(as: UInt8.self, repeating: 0)
        count += zeros
    }
}
