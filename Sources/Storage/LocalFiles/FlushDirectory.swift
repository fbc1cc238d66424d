package import ClusterInterface
internal import Glibc

/// Flushed blocks and their `FlushNotes`, as files in a directory; see `docs/reference/formats/flushed.md`.
///
/// The directory has no lock of its own; the lock on the write-ahead log keeps other processes from using it.
package final class FlushDirectory: FlushArchive {
    /// The error for a file in a format that this release cannot read.
    struct UnknownVersion: Error, Equatable, CustomStringConvertible {
        let path: String
        let version: UInt8

        var description: String {
            "the file \"\(path)\" has the unknown format version \(version); run the newer release "
                + "that wrote it, or move the file out of its directory"
        }
    }

    private let path: String
    private let calls: LogFileCalls

    private static let notesName = "notes"
    /// The name to which the `FlushNotes` file is renamed if a flush could not be recorded in it.
    ///
    /// The name marks the notes as incomplete. Renaming is used because it works even on a full disk.
    private static let incompleteNotesName = "notes.incomplete"
    private static let blockSuffix = ".block"
    private static let unfinishedSuffix = ".tmp"
    /// The disk space in bytes that must stay free when a block file is written, so that the write-ahead log can still
    /// accept writes.
    private static let reservedSize = 256 << 20

    /// Creates the object without accessing any file.
    package convenience init(path: String) { self.init(path: path, calls: .posix) }

    init(path: String, calls: LogFileCalls) {
        self.path = path
        self.calls = calls
    }

    /// Reads the notes and the blocks' catalog records from the directory, and creates the directory if needed.
    ///
    /// - Throws: If a file that may be intact cannot be read, for example because a newer release has written it. The
    ///   file is kept.
    package func load() throws -> FlushArchiveContents {
        try LocalDirectory.create(path)
        var contents = FlushArchiveContents()
        let names = try LocalDirectory.entries(path)
        for name in names {
            do {
                if name == Self.notesName {
                    contents.notes = try FlushFile.notes(try read(name))
                } else if name == Self.incompleteNotesName, !names.contains(Self.notesName) {
                    contents.notes = try FlushFile.notes(try read(name))
                    contents.notes.completeSince = nil
                } else if name.hasSuffix(Self.unfinishedSuffix) {
                    unlink("\(path)/\(name)")
                } else if name.hasSuffix(Self.blockSuffix),
                    let number = UInt64(name.dropLast(Self.blockSuffix.count)), number < 1 << 63
                {
                    let head = try read(name, limit: FlushFile.maximumRecordSize)
                    contents.blocks.append((number, try FlushFile.record(head)))
                }
            } catch {
                // Treat the file as damaged only if it cannot be decoded or if reading it fails with `EIO`. Other
                // system errors, such as missing permissions, say nothing about the file's contents.
                if case FileLogError.system(_, _, _, let code) = error, code != EIO { throw error }
                // Do not skip a file of a newer release either, because a later flush could overwrite it.
                if let version = (error as? FlushFile.Damage)?.newerVersion {
                    throw UnknownVersion(path: "\(path)/\(name)", version: version)
                }
                contents.damaged.append("\(path)/\(name)")
                unlink("\(path)/\(name)")
            }
        }
        contents.blocks.sort { $0.number < $1.number }
        return contents
    }

    package func write(_ block: NewBlock, number: UInt64) throws {
        try write(
            [FlushFile.head(of: block), block.body],
            as: Self.name(number),
            leaving: Self.reservedSize
        )
    }

    package func read(number: UInt64) throws -> NewBlock {
        try FlushFile.block(try read(Self.name(number)))
    }

    package func remove(number: UInt64) { unlink("\(path)/\(Self.name(number))") }

    package func save(_ notes: FlushNotes) throws {
        try write([FlushFile.bytes(of: notes)], as: Self.notesName, leaving: 0)
        unlink("\(path)/\(Self.incompleteNotesName)")
    }

    package func markNotesIncomplete() throws {
        let file = "\(path)/\(Self.notesName)"
        guard rename(file, "\(path)/\(Self.incompleteNotesName)") == 0 else {
            if errno == ENOENT { return }
            throw FileLogError.system(operation: "rename", path: file, code: errno)
        }
        try syncDirectory(of: file)
    }

    private static func name(_ number: UInt64) -> String { "\(number)\(blockSuffix)" }

    private func read(_ name: String, limit: Int = .max) throws(FileLogError) -> [UInt8] {
        let file = "\(path)/\(name)"
        let handle = open(file, O_RDONLY | O_CLOEXEC)
        guard handle >= 0 else { throw .system(operation: "open", path: file, code: errno) }
        defer { close(handle) }
        var status = stat()
        guard fstat(handle, &status) == 0 else {
            throw .system(operation: "examine", path: file, code: errno)
        }
        var bytes = [UInt8](repeating: 0, count: min(Int(status.st_size), limit))
        var offset = 0
        while offset < bytes.count {
            let size = bytes.withUnsafeMutableBytes {
                calls.read(handle, UnsafeMutableRawBufferPointer(rebasing: $0[offset...]), offset)
            }
            if size == -Int(EINTR) { continue }
            guard size > 0 else {
                let code = size == 0 ? EIO : Int32(-size)
                throw .system(operation: "read", path: file, offset: offset, code: code)
            }
            offset += size
        }
        return bytes
    }

    /// Replaces a file atomically, and syncs it.
    ///
    /// - Parameter reserve: Bytes of the disk that must stay free.
    private func write(_ parts: [[UInt8]], as name: String, leaving reserve: Int) throws {
        let (file, unfinished) = ("\(path)/\(name)", "\(path)/\(name)\(Self.unfinishedSuffix)")
        func require(_ code: Int32, _ operation: String) throws(FileLogError) {
            guard code == 0 else { throw .system(operation: operation, path: file, code: code) }
        }
        let handle = open(unfinished, O_WRONLY | O_CREAT | O_TRUNC | O_CLOEXEC, 0o640)
        try require(handle >= 0 ? 0 : errno, "create")
        defer {
            close(handle)
            unlink(unfinished)
        }
        let hasRoom = calls.freeSize(handle) - reserve >= parts.reduce(0) { $0 + $1.count }
        try require(hasRoom ? 0 : ENOSPC, "leave room for the log beside")
        var offset = 0
        for part in parts {
            try part.withUnsafeBytes { try calls.writeAll($0, to: handle, at: offset, path: file) }
            offset += part.count
        }
        try require(calls.sync(handle), "sync")
        try require(rename(unfinished, file) == 0 ? 0 : errno, "rename")
        try syncDirectory(of: file)
    }

    private func syncDirectory(of file: String) throws(FileLogError) {
        let directory = open(path, O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard directory >= 0 else {
            throw .system(operation: "open the directory of", path: file, code: errno)
        }
        defer { close(directory) }
        let code = calls.syncDirectory(directory)
        guard code == 0 else {
            throw .system(operation: "sync the directory of", path: file, code: code)
        }
    }
}
