/// The files of a Prometheus write-ahead log in replay order: the newest checkpoint, and the segments after it.
struct LogSegments {
    struct Segment {
        let path: String
        let size: Int
        /// Whether all later segments are empty, in which case this segment may end with an incomplete record.
        ///
        /// Always false for the segments of a checkpoint.
        var isNewest = false
    }

    private(set) var segments: [Segment] = []
    /// Messages about segments that are missing between the others.
    private(set) var gaps: [String] = []

    /// Whether the beginning of the log is missing: there is no checkpoint, and the oldest segment is not number 0.
    private(set) var lacksBeginning = false

    private static let checkpointPrefix = "checkpoint."

    /// Lists the files of the log at `path`; the list is empty if the folder does not exist.
    init(path: String) throws(Folder.Failure) {
        guard let folder = try Folder(path) else { return }
        let checkpoint = Self.numbered(folder, prefix: Self.checkpointPrefix).last
        if let checkpoint, let inner = try Folder(folder[checkpoint.name]) {
            add(inner, after: nil)
        }
        lacksBeginning =
            checkpoint == nil && (Self.numbered(folder, prefix: "").first?.number ?? 0) > 0
        let first = segments.count
        add(folder, after: checkpoint?.number)
        // Set `isNewest` on the last non-empty segment and on the empty segments after it. Prometheus starts a new
        // segment before it repairs the previous one, so a segment may end with an incomplete record even if empty
        // segments follow.
        let newest = segments[first...].lastIndex { $0.size > 0 } ?? first
        for index in newest..<segments.count { segments[index].isNewest = true }
    }

    var size: Int { segments.reduce(0) { $0 + $1.size } }

    private mutating func add(_ folder: Folder, after checkpoint: UInt32?) {
        var previous = checkpoint
        for (number, name) in Self.numbered(folder, prefix: "") {
            if let previous {
                guard number > previous else { continue }
                if number - previous > 1 {
                    gaps.append("\(folder.path): the log lacks the segment before \(name)")
                }
            }
            segments.append(Segment(path: folder[name], size: Folder.size(of: folder[name]) ?? 0))
            previous = number
        }
    }

    /// The entries named `prefix` plus a number, sorted by number; this excludes unfinished `.tmp` checkpoints.
    private static func numbered(
        _ folder: Folder,
        prefix: String
    ) -> [(number: UInt32, name: String)] {
        folder.names.filter { $0.hasPrefix(prefix) }
            .compactMap { name in UInt32(name.dropFirst(prefix.count)).map { ($0, name) } }
            .sorted(by: <)
    }
}
