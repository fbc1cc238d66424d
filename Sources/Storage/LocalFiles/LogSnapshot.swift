internal import ClusterInterface
internal import Glibc

/// The files of a log, all opened at one moment, while another process may still be writing to them or deleting them.
package struct LogSnapshot: ~Copyable {
    /// An open file and its size; the size of a segment includes trailing zeros, which later records overwrite.
    package struct File: Sendable {
        package let name: String
        package let handle: Int32
        package let size: Int
    }

    package private(set) var files: [File] = []
    /// The entries of the ``LogExtentFile``: the segments that must be among the open files, with their synced sizes.
    private var extent: [SegmentExtent] = []

    /// The maximum number of attempts to open all files; an attempt fails if a file is removed meanwhile.
    private static let maximumAttempts = 20

    /// Opens the files; there are none if the directory does not exist.
    package init(directory: String) throws(FileLogError) {
        guard access(directory, F_OK) == 0 else { return }
        for _ in 0..<Self.maximumAttempts {
            // Read the extent file before and after opening the segments. The sizes from the first read stay valid,
            // because segments only grow. The second read reveals which segments may have been deleted meanwhile.
            let before = LogExtentFile(directory: directory).entries
            guard try open(directory) else { continue }
            let remaining = Set(LogExtentFile(directory: directory).segments)
            extent = before.filter { remaining.contains($0.number) }
            return
        }
        throw .system(operation: "open", path: directory, code: ENOENT)
    }

    deinit { for file in files { close(file.handle) } }

    /// Reads all records of a copy of the files, and reports those that are damaged or missing.
    package func verify(copyIn path: String) throws -> ReplayReport {
        let directory = try LogDirectory(path)
        defer { unlink(path + "/lock") }
        directory.extent.add(extent)
        let (present, missing) = try LogReplay.segments(of: directory, in: 0..<UInt64.max)
        var report = ReplayReport()
        report.missing = missing
        for segment in present {
            let start = LogPosition(segment: segment, offset: 0)
            report.add(try LogReplay.run(from: start, of: directory, .posix) { _, _ in })
        }
        return report
    }

    /// - Returns: Whether all files were opened; false if one was deleted meanwhile, in which case all are closed
    ///   again.
    private mutating func open(_ directory: String) throws(FileLogError) -> Bool {
        for name in try Self.names(in: directory) {
            let handle = Glibc.open(directory + "/" + name, O_RDONLY | O_CLOEXEC)
            guard handle >= 0 else {
                guard errno == ENOENT else {
                    throw .system(operation: "open", path: directory + "/" + name, code: errno)
                }
                for file in files { close(file.handle) }
                files = []
                return false
            }
            files.append(File(name: name, handle: handle, size: Int(lseek(handle, 0, SEEK_END))))
        }
        return true
    }

    private static func names(in directory: String) throws(FileLogError) -> [String] {
        // Skip the extent file, because it would not match the copied segments if the log is still being written.
        try LocalDirectory.entries(directory)
            .filter { $0 != LogExtentFile.name }
            .filter { !$0.hasPrefix(".") && $0 != "lock" && !$0.hasSuffix(".new") }.sorted()
    }
}
