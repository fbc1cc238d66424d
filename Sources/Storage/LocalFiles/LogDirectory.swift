internal import Glibc

/// The directory with a log's segments.
///
/// Only one log can use the directory at a time, which a lock on the file `lock` enforces.
final class LogDirectory: Sendable {
    let path: String
    let extent: LogExtentFile
    private let handle: Int32
    private let lock: FileLock

    /// The kinds of files in the directory; the raw values are the suffixes of their names.
    enum Kind: String {
        case segment = ".wal"
        /// A checkpoint: the state that results from all records up to some position in the segment with the same
        /// number.
        case checkpoint = ".checkpoint"
    }

    /// The extra suffix of a file that is still being written.
    ///
    /// After a crash such a file is of no use.
    private static let unfinishedSuffix = ".new"

    /// Creates the directory and its parents if needed, and locks it.
    init(_ path: String) throws(FileLogError) {
        self.path = path
        try LocalDirectory.create(path)
        guard let lock = try FileLock(path + "/lock") else { throw .locked(directory: path) }
        self.lock = lock
        extent = LogExtentFile(directory: path)
        handle = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard handle >= 0 else { throw .system(operation: "open", path: path, code: errno) }
    }

    deinit { close(handle) }

    func release() { lock.release() }

    /// Numbers of the segments, ascending.
    func segments() throws(FileLogError) -> [UInt64] { try numbers(.segment) }

    /// Numbers of the segments with a checkpoint, ascending.
    func checkpoints() throws(FileLogError) -> [UInt64] { try numbers(.checkpoint) }

    private func numbers(_ kind: Kind) throws(FileLogError) -> [UInt64] {
        try entries().compactMap { name in
            name.hasSuffix(kind.rawValue) ? UInt64(name.dropLast(kind.rawValue.count)) : nil
        }.sorted()
    }

    func path(ofSegment number: UInt64) -> String { path(.segment, number) }

    func path(_ kind: Kind, _ number: UInt64) -> String {
        let digits = String(number)
        // Pad the number with zeros to 20 digits, the length of `UInt64.max`, so that the names sort in numeric order.
        return path + "/" + String(repeating: "0", count: 20 - digits.count) + digits
            + kind.rawValue
    }

    /// The path of a file until ``publish(_:_:)`` renames it.
    func unfinishedPath(_ kind: Kind, _ number: UInt64) -> String {
        path(kind, number) + Self.unfinishedSuffix
    }

    /// Renames a complete file to its final name.
    func publish(_ kind: Kind, _ number: UInt64) throws(FileLogError) {
        let name = path(kind, number)
        guard rename(unfinishedPath(kind, number), name) == 0 else {
            throw .system(operation: "rename", path: name, code: errno)
        }
    }

    /// Deletes the segments below `bound`, with their checkpoints and trims.
    ///
    /// The oldest segment is deleted first, so that a crash in between leaves no gap in the log.
    func removeSegments(below bound: UInt64, _ calls: LogFileCalls) throws(FileLogError) {
        let numbers = Set(try segments()).union(extent.segments).filter { $0 < bound }
        guard let last = numbers.max() else { return }
        try extent.forget(below: bound, calls)
        for number in numbers.sorted() {
            try remove(.segment, number)
            try remove(.checkpoint, number)
        }
        try sync(calls)
        try removeTrims(through: last)
    }

    func remove(_ kind: Kind, _ number: UInt64) throws(FileLogError) {
        try removeFile(path(kind, number))
    }

    func removeFile(_ name: String) throws(FileLogError) {
        guard unlink(name) == 0 || errno == ENOENT else {
            throw .system(operation: "delete", path: name, code: errno)
        }
    }

    /// Deletes incomplete files that a crash left behind.
    func removeUnfinished() throws(FileLogError) {
        for name in try entries() where name.hasSuffix(Self.unfinishedSuffix) {
            try removeFile(path + "/" + name)
        }
    }

    /// Deletes checkpoints whose segment does not exist any more.
    func removeLostCheckpoints() throws(FileLogError) {
        let segments = try segments()
        for number in try checkpoints() where !segments.contains(number) {
            try remove(.checkpoint, number)
        }
    }

    func sync(_ calls: LogFileCalls) throws(FileLogError) {
        let code = calls.syncDirectory(handle)
        guard code == 0 else { throw .system(operation: "sync", path: path, code: code) }
    }

    func entries() throws(FileLogError) -> [String] { try LocalDirectory.entries(path) }
}
