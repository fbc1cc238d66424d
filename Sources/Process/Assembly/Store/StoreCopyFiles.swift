internal import BackgroundWork
package import ClusterInterface
internal import Foundation
package import Logging
internal import ServiceLifecycle
internal import Synchronization

/// Keeps copies of the store's state as JSON files, with a marker file that records when the process last ran.
///
/// A process that was down for a long time may have missed any change, such as a revoked token, so it drops its copies.
package final class StoreCopyFiles: StoreCopies, Service {
    private struct Mark: Codable {
        var version = 1
        let store: String
        /// When the process last ran, in milliseconds since the Unix epoch.
        let time: Int64
    }

    private let disk: any ProcessDisk
    private let store: String
    private let clock: any ProcessClock
    private let logger: Logger
    /// The copies whose files are not outdated; the lock also keeps writes in order.
    private let usable = Mutex<Set<StoreCopyName>>([])
    private let hasWarned = Atomic(false)

    private static let maximumDowntime = Duration.seconds(900)
    private static let markInterval = Duration.seconds(30)
    private static let markFile = "last-run.json"

    /// - Parameter store: Identifies the store; it must not contain a password.
    package init(
        on disk: any ProcessDisk,
        of store: String,
        clock: any ProcessClock,
        logger: Logger
    ) {
        self.disk = disk
        self.store = store
        self.clock = clock
        self.logger = logger
        let (now, limit) = (clock.wallClock, Self.maximumDowntime.milliseconds)
        if let mark = read(Mark.self, from: Self.markFile), mark.version == 1, mark.store == store,
            (now - limit...now + limit).contains(mark.time),
            // Rewrite the marker file to test that the files are writable. If they are not, the previous run could not
            // update the copies either, so the copies may be outdated.
            write(mark, to: Self.markFile)
        {
            usable.withLock { $0 = Set(StoreCopyName.allCases) }
        }
    }

    /// Keeps the files in a directory that only this user can read, because they have the hashes of tokens.
    package convenience init(
        in directory: String,
        of store: String,
        clock: any ProcessClock,
        logger: Logger
    ) {
        // An error is ignored here, because the first write will report it.
        try? FileManager.default.createDirectory(
            atPath: directory,
            withIntermediateDirectories: true,
            attributes: [.posixPermissions: 0o700]
        )
        self.init(on: LocalDisk(directory: directory), of: store, clock: clock, logger: logger)
    }

    package func run() async throws {
        await PeriodicJob(every: Self.markInterval, startsAtOnce: true, on: clock).run { [self] in
            usable.withLock { usable in
                let outdated = StoreCopyName.allCases.filter { !usable.contains($0) }
                guard outdated.allSatisfy({ write(Mark?.none, to: $0.file) }) else { return }
                write(Mark(store: store, time: clock.wallClock), to: Self.markFile)
            }
        }
    }

    package func save(_ value: (some Encodable)?, as name: StoreCopyName) {
        usable.withLock { usable in
            if write(value, to: name.file) { usable.insert(name) } else { usable.remove(name) }
        }
    }

    package func load<Value: Decodable>(_ type: Value.Type, from name: StoreCopyName) -> Value? {
        guard let value = saved(type, as: name) else { return nil }
        logger.warning(
            "using the last known state in place of the store",
            metadata: ["of": "\(name.rawValue)"]
        )
        return value
    }

    /// Reads a copy; returns nil if the copy is missing or outdated.
    ///
    /// Unlike ``load(_:from:)``, this method does not log a warning that the copy is used in place of the store.
    func saved<Value: Decodable>(_ type: Value.Type, as name: StoreCopyName) -> Value? {
        usable.withLock { $0.contains(name) } ? read(type, from: name.file) : nil
    }

    private func read<Value: Decodable>(_ type: Value.Type, from file: String) -> Value? {
        disk.text(of: file).flatMap { try? JSONDecoder().decode(type, from: Data($0.utf8)) }
    }

    @discardableResult
    private func write(_ value: (some Encodable)?, to file: String) -> Bool {
        do {
            let text = try value.map {
                String(decoding: try JSONEncoder().encode($0), as: UTF8.self)
            }
            try disk.setText(text, of: file)
            return true
        } catch {
            // Remove the old file, so that the next run does not mistake it for the latest state.
            try? disk.setText(nil, of: file)
            guard !hasWarned.exchange(true, ordering: .relaxed) else { return false }
            logger.warning(
                "this process cannot restart while the store is away (data.directory)",
                metadata: ["error": "\(error)"]
            )
            return false
        }
    }
}

extension StoreCopyName {
    fileprivate var file: String { rawValue + ".json" }
}
