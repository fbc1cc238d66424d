internal import Glibc
internal import Synchronization

/// The file `extent`, which lists a log's segments and their synced sizes, so that a replay can detect lost data.
///
/// The file never lists data that is not on disk: an entry is written after its segment is synced, and removed before
/// the segment is deleted. An interrupted write may leave a mix of old and new entries, but each of these entries is
/// still true. So the file can be overwritten in place, which works even on a full disk. If writing the file fails, the
/// log continues; the only effect is that a replay may not detect some losses.
final class LogExtentFile: Sendable {
    private struct State {
        /// The entries by ascending segment number; the last one is the segment that is being written.
        var entries: [SegmentExtent]
        /// The file descriptor; negative while the file is not open for writing.
        var handle: Int32 = -1
    }

    static let name = "extent"

    private let directory: String
    private let state: Mutex<State>

    /// Reads the intact entries of the file, if there are any, without writing to the file.
    init(directory: String) {
        self.directory = directory
        state = Mutex(State(entries: Self.readEntries(directory + "/" + Self.name)))
    }

    deinit {
        let handle = state.withLock { $0.handle }
        if handle >= 0 { close(handle) }
    }

    var entries: [SegmentExtent] { state.withLock { $0.entries } }

    /// Numbers of the segments that must exist, ascending.
    var segments: [UInt64] { state.withLock { $0.entries.map(\.number) } }

    /// The number of bytes of a segment that were synced, and so must be readable; 0 if unknown.
    func syncedSize(of segment: UInt64) -> Int {
        state.withLock { state in
            state.entries.last(where: { $0.number == segment })?.syncedSize ?? 0
        }
    }

    /// Adds the segments that exist when the log is opened, and drops entries that are outdated.
    func adopt(_ present: [UInt64], _ calls: LogFileCalls) throws(FileLogError) {
        // The entries of missing segments are normally kept, so that a replay reports the loss. In two cases, the
        // entries below the oldest existing segment are dropped instead:
        //
        // - No segment exists at all. The log then gets a new ID, which already reveals the loss.
        // - An existing segment is newer than all entries. It may have been written by a version of Engram that deletes
        //   segments without updating this file.
        if let newest = segments.last, (present.last ?? UInt64.max) > newest {
            try forget(below: present.first ?? UInt64.max, calls)
        }
        add(present.map { SegmentExtent(number: $0) })
    }

    /// Adds entries without writing the file.
    func add(_ entries: [SegmentExtent]) {
        state.withLock { $0.entries = Self.merged($0.entries + entries) }
    }

    /// Adds an entry for a new segment that is already on stable storage, and then writes and syncs the extent file.
    func begin(_ segment: UInt64, _ calls: LogFileCalls) {
        state.withLock { $0.entries.append(SegmentExtent(number: segment)) }
        save(calls)
    }

    /// Records how much of the newest segment is synced, with one small write and no sync.
    func noteSynced(_ size: Int, _ calls: LogFileCalls) {
        state.withLock { state in
            guard let last = state.entries.indices.last else { return }
            state.entries[last].syncedSize = size
            _ = writeEntries(of: state, from: last, calls)
        }
    }

    /// Durably removes the entries of the segments below `bound` from the file, so that those segments may be deleted.
    func forget(below bound: UInt64, _ calls: LogFileCalls) throws(FileLogError) {
        state.withLock { state in state.entries.removeAll { $0.number < bound } }
        guard !save(calls) else { return }
        // Saving failed, so delete the file, which works even on a full disk. The file is recreated when the next
        // segment begins.
        state.withLock { state in
            if state.handle >= 0 { close(state.handle) }
            state.handle = -1
        }
        guard unlink(path) == 0 || errno == ENOENT else {
            throw .system(operation: "delete", path: path, code: errno)
        }
        try LocalDirectory.sync(directory)
    }

    /// Writes all entries and syncs them.
    ///
    /// - Returns: Whether that has succeeded.
    @discardableResult
    func save(_ calls: LogFileCalls) -> Bool {
        state.withLock { state -> Bool in
            if state.handle < 0 {
                state.handle = open(path, O_WRONLY | O_CREAT | O_CLOEXEC, 0o640)
                try? LocalDirectory.sync(directory)
            }
            guard writeEntries(of: state, from: 0, calls),
                ftruncate(state.handle, off_t(state.entries.count * SegmentExtent.size)) == 0
            else { return false }
            return calls.syncExtent(state.handle) == 0
        }
    }

    private var path: String { directory + "/" + Self.name }

    private func writeEntries(of state: State, from index: Int, _ calls: LogFileCalls) -> Bool {
        guard state.handle >= 0 else { return false }
        let bytes: [UInt8] = state.entries[index...].flatMap { $0.bytes }
        let offset = index * SegmentExtent.size
        do {
            try bytes.withUnsafeBytes {
                try calls.writeAll($0, to: state.handle, at: offset, path: Self.name)
            }
            return true
        } catch {
            return false
        }
    }

    private static func readEntries(_ path: String) -> [SegmentExtent] {
        let handle = open(path, O_RDONLY | O_CLOEXEC)
        guard handle >= 0 else { return [] }
        defer { close(handle) }
        var entries: [SegmentExtent] = []
        var bytes = [UInt8](repeating: 0, count: SegmentExtent.size)
        while read(handle, &bytes, SegmentExtent.size) == SegmentExtent.size {
            let entry = bytes.withUnsafeBytes { SegmentExtent.decode($0) }
            if let entry { entries.append(entry) }
        }
        return merged(entries)
    }

    /// Keeps the entry with the largest synced size for each segment, sorted by segment number.
    private static func merged(_ entries: [SegmentExtent]) -> [SegmentExtent] {
        var sizes: [UInt64: Int] = [:]
        for entry in entries {
            sizes[entry.number] = max(sizes[entry.number] ?? 0, entry.syncedSize)
        }
        return sizes.keys.sorted().map { SegmentExtent(number: $0, syncedSize: sizes[$0] ?? 0) }
    }
}
