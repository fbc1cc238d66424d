internal import Glibc

/// A temporary file that is unlinked at once, so that it disappears even if the process crashes.
final class TemporaryFile {
    /// The error that the file cannot be created, written or read.
    struct Failure: Error, CustomStringConvertible {
        let directory: String
        let code: Int32

        var description: String {
            "cannot use a temporary file in \(directory): \(String(cString: strerror(code))); "
                + "TMPDIR chooses another folder"
        }
    }

    private let directory: String
    private let descriptor: Int32
    private(set) var size = 0

    init(directory: String) throws(Failure) {
        var path = Array((directory + "/engram-import-XXXXXX").utf8CString)
        let descriptor = mkstemp(&path)
        guard descriptor >= 0 else { throw Failure(directory: directory, code: errno) }
        unlink(path)
        self.directory = directory
        self.descriptor = descriptor
    }

    deinit { close(descriptor) }

    func append(_ bytes: [UInt8]) throws(Failure) {
        var done = 0
        while done < bytes.count {
            let count = bytes[done...].withUnsafeBytes {
                pwrite(descriptor, $0.baseAddress, $0.count, size + done)
            }
            done += try checked(count)
        }
        size += done
    }

    /// Appends some bytes of the file to an array.
    func read(_ range: Range<Int>, into bytes: inout [UInt8]) throws(Failure) {
        let base = bytes.count
        bytes.append(contentsOf: repeatElement(0, count: range.count))
        var done = 0
        while done < range.count {
            let count = bytes.withUnsafeMutableBytes { all in
                let rest = UnsafeMutableRawBufferPointer(rebasing: all[(base + done)...])
                return pread(descriptor, rest.baseAddress, rest.count, range.lowerBound + done)
            }
            done += try checked(count)
        }
    }

    /// Maps the file, which must not be empty, into memory and calls `use` with its bytes.
    ///
    /// - Parameter use: Called with the bytes, and with a closure that frees the pages read so far. That closure is
    ///   valid until `use` returns.
    func withBytes(_ use: (UnsafeBufferPointer<UInt8>, @escaping () -> Void) throws -> Void) throws
    {
        let size = size
        guard let base = mmap(nil, size, PROT_READ, MAP_SHARED, descriptor, 0), base != MAP_FAILED
        else { throw Failure(directory: directory, code: errno) }
        defer { munmap(base, size) }
        let bytes = UnsafeRawBufferPointer(start: base, count: size)
        try use(bytes.assumingMemoryBound(to: UInt8.self)) { madvise(base, size, MADV_DONTNEED) }
    }

    /// Returns the byte count of a `pread` or `pwrite`, or 0 after `EINTR`; throws on any other failure.
    private func checked(_ result: Int) throws(Failure) -> Int {
        if result > 0 { return result }
        if result < 0, errno == EINTR { return 0 }
        throw Failure(directory: directory, code: result == 0 ? EIO : errno)
    }
}
