internal import ClusterInterface
internal import Foundation
internal import MetricsModel

/// Remembers in a local file which days are imported, so that a repeated import need not read them.
///
/// An entry is a hash of the day in the source, the import settings, and the blocks and deletion requests that the
/// store had for that day after the import. A block's ID is derived from its content, so an entry can match only a
/// store that has the same blocks.
///
/// If a day has no entry, the importer reads the day and compares it with the store. That gives the same result, but
/// takes longer.
struct ImportJournal {
    /// The file cannot be written.
    struct Failure: Error, CustomStringConvertible {
        let description: String
    }

    private let settings: ImportSettings
    private var entries: Set<Fingerprint> = []
    private var isWritable = true

    /// The file size in bytes, about 500,000 entries, at which the journal is deleted and started afresh.
    private static let maximumSize = 16 << 20

    init(_ settings: ImportSettings) {
        self.settings = settings
        guard let path = settings.journalPath, let file = FileHandle(forReadingAtPath: path),
            let bytes = try? file.read(upToCount: Self.maximumSize)
        else { return }
        if bytes.count == Self.maximumSize, !settings.isDryRun { unlink(path) }
        for line in [UInt8](bytes).split(separator: 0x0A) {
            let words = line.split(separator: 0x20)
                .compactMap { UInt64(String(decoding: $0, as: UTF8.self), radix: 16) }
            if words.count == 2 { entries.insert(Fingerprint(high: words[0], low: words[1])) }
        }
    }

    var isEmpty: Bool { entries.isEmpty }

    func has(_ day: ImportDay, in stored: DayState) -> Bool {
        entry(day, stored).map(entries.contains) ?? false
    }

    /// - Throws: A ``Failure`` if the file cannot be written. After one failure, further calls do nothing.
    mutating func add(_ day: ImportDay, in stored: DayState) throws(Failure) {
        guard isWritable, let path = settings.journalPath, let entry = entry(day, stored) else {
            return
        }
        try? FileManager.default.createDirectory(
            at: URL(filePath: path).deletingLastPathComponent(),
            withIntermediateDirectories: true
        )
        // Append the line with a single write, because other imports may append at the same time.
        let line = "\(String(entry.high, radix: 16)) \(String(entry.low, radix: 16))\n"
        let descriptor = open(path, O_WRONLY | O_APPEND | O_CREAT | O_CLOEXEC, 0o600)
        defer { if descriptor >= 0 { close(descriptor) } }
        guard descriptor >= 0, write(descriptor, line, line.utf8.count) >= 0 else {
            isWritable = false
            throw Failure(description: "cannot write \(path): \(String(cString: strerror(errno)))")
        }
    }

    private func entry(_ day: ImportDay, _ stored: DayState) -> Fingerprint? {
        guard let version = day.source.version else { return nil }
        let selectors = settings.selectors.map {
            $0.map { [$0.name, $0.operation.rawValue, $0.value] }
        }
        let parts: [String] = [
            settings.sourceName, version, "\(day.taken.start) \(day.taken.end)", "\(selectors)",
            "\(settings.droppedLabels) \(settings.addedLabels.key) \(settings.fillsGaps)",
            "\(stored.blocks.map(\.id).sorted()) \(stored.deletions.map(\.number))",
        ]
        return Array("\(parts)".utf8).withUnsafeBytes {
            Fingerprint(seed: TenantSeed(day.tenant), key: $0)
        }
    }
}
