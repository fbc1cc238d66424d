internal import Glibc
internal import NIOCore
internal import Scheduling
internal import Synchronization

/// An unlinked temporary file, which disappears with this object or the process.
final class SpoolFile: Sendable {
    /// The error thrown if the temporary file cannot be created, written or read.
    struct Failure: Error, CustomStringConvertible {
        let code: Int32

        var description: String { String(cString: strerror(code)) }
    }

    private let descriptor: Int32
    private let claim: MemoryClaim
    private let size = Atomic(0)

    /// - Parameters:
    ///   - directories: The candidate directories; the first in which a file can be created is used.
    ///   - claim: The claim that is charged for the bytes of the file.
    init(in directories: [String], claim: MemoryClaim) throws(Failure) {
        self.claim = claim
        for directory in directories {
            var template = Array("\(directory)/engram-answer-XXXXXX".utf8CString)
            let descriptor = mkstemp(&template)
            guard descriptor >= 0 else { continue }
            unlink(template)
            _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
            self.descriptor = descriptor
            return
        }
        throw Failure(code: errno)
    }

    deinit {
        close(descriptor)
        claim.add(-size.load(ordering: .relaxed))
    }

    /// - Throws: ``Failure``, ``MemoryShortage``.
    func append(_ bytes: UnsafeRawBufferPointer) throws {
        try claim.take(bytes.count)
        size.add(bytes.count, ordering: .relaxed)
        var rest = bytes
        while !rest.isEmpty {
            let written = write(descriptor, rest.baseAddress, rest.count)
            if written < 0 {
                guard errno == EINTR else { throw Failure(code: errno) }
                continue
            }
            rest = UnsafeRawBufferPointer(rebasing: rest[written...])
        }
    }

    /// - Throws: ``Failure`` if reading fails or the file is shorter than the range.
    func read(_ range: Range<Int>) throws -> ByteBuffer {
        var buffer = ByteBufferAllocator().buffer(capacity: range.count)
        while buffer.readableBytes < range.count {
            let offset = range.lowerBound + buffer.readableBytes
            let count = buffer.writeWithUnsafeMutableBytes(
                minimumWritableBytes: range.upperBound - offset
            ) { target in
                max(
                    0,
                    pread(descriptor, target.baseAddress, range.upperBound - offset, off_t(offset))
                )
            }
            guard count > 0 else { throw Failure(code: errno) }
        }
        return buffer
    }
}
