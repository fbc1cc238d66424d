/// Tracks where each record is in the cache's files, and decides which file to delete.
///
/// The index itself does no IO.
///
/// Files are filled one after the other and never changed afterwards. The oldest file is deleted first, as a whole. So
/// the cache never exceeds its limit and never moves data, and a crash can damage only the end of the last file. Each
/// file holds many records, because with one file per record a cache of 10 GB would need 300,000 files.
struct BlockFileIndex {
    struct Location: Equatable {
        /// Number of the file.
        let file: UInt64
        let offset: Int
        /// The size of the record in bytes.
        let size: Int
    }

    private struct File {
        let number: UInt64
        var size = 0
        var keys: [BlockFileKey] = []
    }

    /// The maximum size in bytes of all files together.
    let limit: Int
    /// The maximum size in bytes of one file.
    let fileSize: Int
    private var locations: [BlockFileKey: Location] = [:]
    /// The files, oldest first; the last one is being filled.
    private var files: [File] = []

    /// Creates an empty index for a cache of at most `limit` bytes.
    ///
    /// ``fileSize`` is a compromise. There must be few enough files to keep all of them open, but each file must be
    /// small enough that deleting it discards only a small part of the cache.
    init(limit: Int) {
        self.limit = limit
        fileSize = max(min(64 << 20, limit / 8), limit / 256)
    }

    var count: Int { locations.count }
    /// The total size in bytes of all files.
    var size: Int { files.reduce(0) { $0 + $1.size } }
    /// The size in bytes of the file that is being filled.
    var lastFileSize: Int { files.last?.size ?? 0 }
    /// Numbers of the files, oldest first.
    var fileNumbers: [UInt64] { files.map(\.number) }

    /// Whether a record of this size can be cached.
    func accepts(_ size: Int) -> Bool { size <= fileSize && size < Int(UInt32.max) }

    func location(of key: BlockFileKey) -> Location? { locations[key] }

    /// Whether a record of this size needs a new file.
    func needsFile(for size: Int) -> Bool {
        guard let last = files.last else { return true }
        return last.size + size > fileSize
    }

    /// Begins a new file for the next records.
    ///
    /// - Parameter expected: The expected size of the file in bytes.
    /// - Returns: The numbers of the files that must be deleted first to make room for the new file.
    mutating func begin(_ number: UInt64, expected: Int) -> [UInt64] {
        precondition(files.last.map { $0.number < number } ?? true, "file \(number) comes too late")
        var leaving: [UInt64] = []
        // Delete the last file if it is empty, which happens if every write to it failed.
        if let last = files.last, last.size == 0 { leaving.append(files.removeLast().number) }
        while !files.isEmpty, size + expected > limit { leaving.append(removeOldest()) }
        files.append(File(number: number))
        return leaving
    }

    /// Adds a record that was appended to the last file.
    ///
    /// The record replaces any older record with the same key.
    mutating func add(_ key: BlockFileKey, size: Int) {
        let last = files.count - 1
        locations[key] = Location(file: files[last].number, offset: files[last].size, size: size)
        files[last].keys.append(key)
        files[last].size += size
    }

    /// Removes a record whose bytes are damaged, unless a newer one has replaced it.
    mutating func forget(_ key: BlockFileKey, at location: Location) {
        if locations[key] == location { locations[key] = nil }
    }

    /// Removes the oldest file from the index, to make room on a full disk.
    ///
    /// - Returns: The number of the file to delete; nil if there is no file other than the one that is being filled.
    mutating func giveUpOldest() -> UInt64? { files.count > 1 ? removeOldest() : nil }

    private mutating func removeOldest() -> UInt64 {
        let file = files.removeFirst()
        for key in file.keys where locations[key]?.file == file.number { locations[key] = nil }
        return file.number
    }
}
