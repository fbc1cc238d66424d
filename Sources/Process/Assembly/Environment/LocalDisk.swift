package import ClusterInterface
internal import Foundation
package import LocalFiles
internal import Scheduling
package import WriteAheadLog

/// The data directory of a real process.
struct LocalDisk: ProcessDisk {
    /// The error for a small file that cannot be written or removed.
    struct Failure: Error, CustomStringConvertible {
        let path: String
        let code: Int32

        var description: String { "\(path) cannot be changed: \(String(cString: strerror(code)))" }
    }

    let directory: String

    func openLog(sync: FileLog.Sync, queueSize: Int) throws -> any ReplayableLog {
        try FileLog(directory: directory + "/wal", sync: sync, queueSize: queueSize)
    }

    func openLogIdentity(hasSegments: Bool) throws -> any LogIdentity {
        try LogIdentityFile(directory: directory + "/wal", hasSegments: hasSegments)
    }

    func openFlushArchive() -> any FlushArchive {
        FlushDirectory(path: directory + "/flushed")
    }

    func openBlockCache(size: Int) throws -> (any BlockBytesCache)? {
        try BlockFileCache(directory: directory + "/block-cache", limit: size)
    }

    func text(of name: String) -> String? {
        let path = "\(directory)/\(name)"
        guard access(path, F_OK) == 0 else { return nil }
        return (try? String(contentsOfFile: path, encoding: .utf8)) ?? ""
    }

    func setText(_ text: String?, of name: String) throws {
        let path = "\(directory)/\(name)"
        guard let text else {
            if unlink(path) != 0, errno != ENOENT { throw Failure(path: path, code: errno) }
            return
        }
        do {
            try text.write(toFile: path, atomically: true, encoding: .utf8)
        } catch let error as CocoaError {
            guard let cause = error.underlying as? POSIXError else { throw error }
            throw Failure(path: path, code: cause.code.rawValue)
        }
    }

    /// Syncs only the directory, because an atomic write of Foundation syncs the file before it renames it.
    func syncTexts() throws { try LocalDirectory.sync(directory) }
}

extension LogIdentityFile: LogIdentity {}

extension FileLog: ReplayableLog {
    package func replay(
        from start: LogPosition,
        on workers: any WorkerPool,
        threads: Int,
        visit: @escaping @Sendable (LogRecord, LogPosition) -> Void
    ) async throws -> ReplayReport {
        let stop = CancellationFlag()
        return try await withTaskCancellationHandler {
            try await workers.run {
                try self.replay(
                    from: start,
                    threads: threads,
                    isStopped: { stop.isCancelled },
                    visit: visit
                )
            }
        } onCancel: {
            stop.cancel()
        }
    }
}
