internal import Ingestion

/// The file beside the log that tells an ingester's next run what earlier runs have stored in blocks (`StoredPast`).
struct StoredPastFile: Sendable {
    let disk: any ProcessDisk

    private static let name = "stored"

    /// Returns the `StoredPast` that the previous run saved, and removes the file; nil if there is no valid file.
    ///
    /// If the file stayed and this run ended without flushing everything, the next run would read outdated state.
    ///
    /// - Parameter segment: The first log segment of this run. A valid file names `segment - 1` as the last segment of
    ///   its run. An older file, which may reappear after a loss of power, is therefore ignored.
    func take(before segment: UInt64) -> StoredPast? {
        guard let text = disk.text(of: Self.name), (try? disk.setText(nil, of: Self.name)) != nil
        else { return nil }
        let numbers = text.split(whereSeparator: \.isWhitespace).compactMap { Int64($0) }
        guard numbers.count == 3, numbers[0] == Int64(segment) - 1 else { return nil }
        return StoredPast(unknownBefore: numbers[1], newest: numbers[2])
    }

    /// - Parameter segment: The last log segment of this run.
    func write(_ past: StoredPast, after segment: UInt64) throws {
        try disk.setText("\(segment) \(past.unknownBefore) \(past.newest)\n", of: Self.name)
    }
}
