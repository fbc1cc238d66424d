internal import ClusterInterface
internal import Glibc
internal import Synchronization
internal import WriteAheadLog

/// A checkpoint that is being written: a file with the framing of a segment, but with its own record types.
///
/// It is not synced. If a power failure damages it, the checksums reveal the damage, and the whole log is replayed
/// instead.
final class CheckpointFile: CheckpointWriter {
    private struct State: ~Copyable {
        var size = 0
        var waiting: [UInt8]
        var isPublished = false
    }

    private let segment: UInt64
    private let frame: RecordFrame
    private let handle: Int32
    private let directory: LogDirectory
    private let calls: LogFileCalls
    private let state: Mutex<State>

    /// The number of buffered bytes that triggers a write.
    private static let writeSize = 1 << 20
    /// The disk space in bytes that must stay free when a checkpoint is written, so that the log can still accept
    /// writes.
    private static let reservedSize = 256 << 20

    init(
        of segment: UInt64,
        in directory: LogDirectory,
        _ calls: LogFileCalls
    ) throws(FileLogError) {
        let path = directory.unfinishedPath(.checkpoint, segment)
        handle = open(path, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o640)
        guard handle >= 0 else { throw .system(operation: "create", path: path, code: errno) }
        self.segment = segment
        self.directory = directory
        self.calls = calls
        let header = SegmentHeader(number: segment, salt: .random(in: .min ... .max))
        frame = RecordFrame(salt: header.salt)
        state = Mutex(State(waiting: header.bytes))
    }

    deinit {
        close(handle)
        if !state.withLock({ $0.isPublished }) {
            unlink(directory.unfinishedPath(.checkpoint, segment))
        }
    }

    func append(_ record: [UInt8]) throws {
        try state.withLock { state in
            frame.append(record, to: &state.waiting)
            if state.waiting.count >= Self.writeSize { try write(&state) }
        }
    }

    func finish() throws -> Int {
        try state.withLock { state in
            try write(&state)
            try directory.publish(.checkpoint, segment)
            state.isPublished = true
            // The log may have deleted this checkpoint's segment while the checkpoint was being written. In that case,
            // delete the checkpoint too.
            try directory.removeLostCheckpoints()
            for number in try directory.checkpoints() where number < segment {
                try directory.remove(.checkpoint, number)
            }
            return state.size
        }
    }

    private func write(_ state: inout State) throws(FileLogError) {
        guard calls.freeSize(handle) >= Self.reservedSize else {
            let path = directory.unfinishedPath(.checkpoint, segment)
            throw .system(operation: "leave room for the log beside", path: path, code: ENOSPC)
        }
        try state.waiting.span.withUnsafeBytes { (bytes) throws(FileLogError) in
            try calls.writeAll(
                bytes,
                to: handle,
                at: state.size,
                path: directory.unfinishedPath(.checkpoint, segment)
            )
        }
        state.size += state.waiting.count
        state.waiting.removeAll(keepingCapacity: true)
    }

    // MARK: Reading

    /// Reads the newest checkpoint whose segment number is below `end`; see ``FileLog/readCheckpoint(_:)``.
    static func read(
        before end: UInt64,
        in directory: LogDirectory,
        _ calls: LogFileCalls,
        _ visit: (UnsafeRawBufferPointer) throws -> Void
    ) throws -> Int? {
        guard let number = try directory.checkpoints().last(where: { $0 < end }) else { return nil }
        let path = directory.path(.checkpoint, number)
        let file = try LogReplay.visitRecords(of: path, calls) { window, base, range, _ in
            let record = window[range.lowerBound - base..<range.upperBound - base]
            try visit(UnsafeRawBufferPointer(rebasing: record))
        }
        guard file.report.damaged.isEmpty, file.report.tornTail == nil, file.unreadable.isEmpty
        else { throw DamagedCheckpoint(segment: number) }
        return file.size
    }
}

/// A checkpoint cannot be read; the log can be replayed without it.
package struct DamagedCheckpoint: Error, CustomStringConvertible {
    package let segment: UInt64

    package var description: String { "the checkpoint of segment \(segment) is damaged" }
}
