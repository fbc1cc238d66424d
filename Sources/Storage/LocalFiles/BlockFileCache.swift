package import ClusterInterface
internal import CoreMetrics
internal import Dispatch
internal import Glibc
internal import Synchronization
internal import Telemetry

/// A cache of block bytes in local files, for queriers that are far from their store.
///
/// Checksums are verified on every read. A damaged record is dropped, and the query reads the store instead. Files are
/// never synced, because the checksums also detect a write that was interrupted by a power failure. After a failed
/// write, the cache stops writing for a while. If the disk is full, the cache also deletes its oldest file to make room
/// for the write-ahead log, which may be on the same disk.
package final class BlockFileCache: BlockBytesCache {
    /// The maximum number of bytes that may wait to be written.
    ///
    /// Ranges that would exceed the limit are not cached.
    package static let maximumWaitingSize = 64 << 20
    /// How long writing stops after a failure.
    package static let pauseAfterFailure = Duration.seconds(10)

    private struct State {
        var index: BlockFileIndex
        /// Open files by number.
        ///
        /// The file handle of a deleted file is closed when the last read of it has ended.
        var files: [UInt64: BlockFile] = [:]
        var waitingSize = 0
        /// Writing is stopped until this time.
        var notBefore: ContinuousClock.Instant?
        /// Whether the last file may end with an incomplete record, so that the next record must go to a new file.
        ///
        /// It is set after a failed write, and after the files of an earlier process have been loaded.
        var isLastFileTorn = false
    }

    private let directory: BlockFileDirectory
    private let limit: Int
    private let calls: LogFileCalls
    private let now: @Sendable () -> ContinuousClock.Instant
    private let metrics = BlockFileMetrics()
    private let state: Mutex<State>
    /// The queue for blocking reads; each query uses at most one of the queue's threads.
    private let readers = DispatchQueue(label: "engram-block-cache", attributes: .concurrent)
    /// The serial queue on which all changes to the cache's files are made.
    private let writer = DispatchQueue(label: "engram-block-cache-writer")

    /// Opens a cache directory.
    ///
    /// Files left by an earlier process are read in the background.
    ///
    /// - Parameters:
    ///   - directory: Created if it does not exist.
    ///   - limit: The maximum size in bytes of all files together.
    /// - Throws: ``FileLogError``, for example if another process uses the directory.
    package convenience init(directory: String, limit: Int) throws {
        try self.init(directory: directory, limit: limit, calls: .posix)
    }

    init(
        directory path: String,
        limit: Int,
        calls: LogFileCalls,
        now: @escaping @Sendable () -> ContinuousClock.Instant = { .now }
    ) throws(FileLogError) {
        directory = try BlockFileDirectory(path)
        self.limit = limit
        self.calls = calls
        self.now = now
        state = Mutex(State(index: BlockFileIndex(limit: limit)))
        writer.async { self.load() }
    }

    package func find(_ wanted: [BlockRead]) async -> [[[UInt8]?]] {
        let records = wanted.map { one in one.ranges.map { BlockFileRecord(one.block, $0) } }
        let locations = state.withLock { state in
            records.map { $0.map { record in Self.location(of: record, state) } }
        }
        guard locations.contains(where: { $0.contains { $0 != nil } }) else {
            metrics.cache.misses.increment(by: locations.reduce(0) { $0 + $1.count })
            return locations.map { [[UInt8]?](repeating: nil, count: $0.count) }
        }
        return await withCheckedContinuation { continuation in
            readers.async {
                let found = zip(records, locations).map { records, locations in
                    zip(records, locations).map { self.read($0, at: $1) }
                }
                continuation.resume(returning: found)
            }
        }
    }

    package func keep(_ read: [BlockRead], _ bytes: [[[UInt8]]]) {
        let size = bytes.joined().reduce(0) { $0 + $1.count }
        let isTaken = state.withLock { state in
            guard state.waitingSize + size <= Self.maximumWaitingSize,
                state.notBefore.map({ now() >= $0 }) ?? true
            else { return false }
            state.waitingSize += size
            return true
        }
        guard isTaken else { return metrics.skipped.increment() }
        writer.async {
            for (one, parts) in zip(read, bytes) {
                for (range, part) in zip(one.ranges, parts) where range.count == part.count {
                    self.write(BlockFileRecord(one.block, range), part)
                }
            }
            let held = self.state.withLock { state in
                state.waitingSize -= size
                return state.index.size
            }
            self.metrics.cache.size.record(held)
        }
    }

    /// Returns when everything submitted so far has been written or dropped.
    func settle() async {
        await withCheckedContinuation { continuation in
            writer.async { continuation.resume() }
        }
    }

    /// Size of all files according to the index.
    var size: Int { state.withLock { $0.index.size } }

    /// The position of a record and the open file that contains it.
    private struct OpenLocation: Sendable {
        let location: BlockFileIndex.Location
        let file: BlockFile
    }

    private static func location(of record: BlockFileRecord, _ state: State) -> OpenLocation? {
        guard let location = state.index.location(of: record.key),
            location.size == record.storedSize,
            let file = state.files[location.file]
        else { return nil }
        return OpenLocation(location: location, file: file)
    }

    private func read(_ record: BlockFileRecord, at opened: OpenLocation?) -> [UInt8]? {
        guard let opened else {
            metrics.cache.misses.increment()
            return nil
        }
        let stored = opened.file.read(opened.location.offset, count: opened.location.size)
        guard let stored, let content = record.content(of: stored) else {
            metrics.damaged.increment()
            metrics.cache.misses.increment()
            state.withLock { $0.index.forget(record.key, at: opened.location) }
            return nil
        }
        metrics.cache.hits.increment()
        return content
    }

    /// Writes one record; runs on the writer's queue.
    private func write(_ record: BlockFileRecord, _ content: [UInt8]) {
        let size = record.storedSize
        let (isWanted, needsFile, last) = state.withLock { state in
            let isPaused = state.notBefore.map { now() < $0 } ?? false
            return (
                !isPaused && state.index.accepts(size)
                    && state.index.location(of: record.key) == nil,
                state.isLastFileTorn || state.index.needsFile(for: size),
                state.index.fileNumbers.last
            )
        }
        guard isWanted else { return }
        if needsFile, !beginFile((last ?? 0) + 1) { return }
        var bytes: [UInt8] = []
        bytes.reserveCapacity(size)
        record.append(content, to: &bytes)
        let (file, offset) = state.withLock { state in
            let last = state.index.fileNumbers.last
            return (last.flatMap { state.files[$0] }, state.index.lastFileSize)
        }
        guard let file else { return }
        let code = file.write(bytes, at: offset, calls)
        guard code == 0 else {
            file.truncate(to: offset)
            return failed(code)
        }
        state.withLock { $0.index.add(record.key, size: size) }
    }

    private func beginFile(_ number: UInt64) -> Bool {
        let leaving = state.withLock { state in
            state.index.begin(number, expected: state.index.fileSize)
        }
        remove(leaving)
        switch directory.create(number) {
        case .success(let file):
            state.withLock { state in
                state.files[number] = file
                state.isLastFileTorn = false
            }
            return true
        case .failure(let error):
            failed(error.code)
            return false
        }
    }

    /// Stops writing for a while.
    private func failed(_ code: Int32) {
        let isFull = code == ENOSPC || code == EDQUOT
        (isFull ? metrics.full : metrics.unwritable).increment()
        let leaving = state.withLock { state in
            state.notBefore = now() + Self.pauseAfterFailure
            // The file may end with a part of the record, so the next record goes to a new file.
            state.isLastFileTorn = true
            return isFull ? state.index.giveUpOldest() : nil
        }
        if let leaving { remove([leaving]) }
    }

    private func remove(_ numbers: [UInt64]) {
        for number in numbers {
            directory.remove(number)
            state.withLock { $0.files[number] = nil }
            metrics.cache.evictions.increment()
        }
    }

    /// Rebuilds the index from the record headers in the existing files; runs on the writer's queue.
    private func load() {
        for number in directory.files() {
            guard let file = directory.open(number), let size = file.size else { continue }
            // Delete a file that exceeds the cache limit; it was written when the limit was higher.
            guard size <= limit else {
                remove([number])
                continue
            }
            remove(state.withLock { $0.index.begin(number, expected: size) })
            state.withLock { $0.files[number] = file }
            var offset = 0
            while let (key, size) = file.record(at: offset) {
                state.withLock { $0.index.add(key, size: size) }
                offset += size
            }
            if offset < size { file.truncate(to: offset) }
        }
        // Mark the last file as torn, because it may end with an incomplete record. New records then go to a new file.
        let held = state.withLock { state in
            state.isLastFileTorn = true
            return state.index.size
        }
        metrics.cache.size.record(held)
    }
}
