internal import BlockInspection
internal import MetricsModel
internal import PrometheusBlocks

/// The blocks of a folder, divided into those that are imported and those that are not.
struct BlockListing {
    /// The blocks with samples, in order of their names.
    private(set) var raw: [SourceBlock] = []
    private var downsampled: [SourceBlock] = []
    private var marked: [SourceBlock] = []
    /// The paths of folders without `meta.json`.
    private var partial: [String] = []
    private var faults: [String] = []
    private let path: String

    private static let deletionMark = "deletion-mark.json"
    /// The maximum number of attempts to list a folder if blocks disappear during the listing.
    private static let maximumAttempts = 3

    /// Lists a folder of blocks, or one block.
    init(path: String) throws(Folder.Failure) {
        self.path = path
        for _ in 0..<Self.maximumAttempts {
            (raw, downsampled, marked, partial, faults) = ([], [], [], [], [])
            guard let folder = try Folder(path) else {
                throw Folder.Failure(description: "\(path) is gone")
            }
            guard folder.hasData || !folder.isBlock else {
                add(folder.path, isMarked: false)
                if partial.popLast() != nil { faults.append("\(path) has no meta.json") }
                return
            }
            for name in folder.blockNames {
                let mark = folder["markers/\(name)-\(Self.deletionMark)"]
                add(folder[name], isMarked: Folder.exists(mark))
            }
            // If a block has disappeared, list the folder again. A running server has just compacted that block into a
            // new block, which this listing may have missed.
            if partial.allSatisfy(Folder.exists) { return }
        }
    }

    private mutating func add(_ path: String, isMarked: Bool) {
        do {
            guard let block = try SourceBlock(path: path) else { return partial.append(path) }
            if isMarked || block.meta.isDeletable || Folder.exists(path + "/" + Self.deletionMark) {
                marked.append(block)
            } else if block.meta.isDownsampled {
                downsampled.append(block)
            } else {
                raw.append(block)
            }
        } catch {
            faults.append(SourceBlock.lost(path, error))
        }
    }

    /// The time up to which blocks hold the samples; earlier samples in the WAL are ignored.
    ///
    /// The blocks are preferred because they record deletions more reliably than the WAL does.
    var endOfBlocks: Int64 {
        (raw + marked).filter { !$0.meta.isPartOfHead }.map(\.meta.range.end).max() ?? .min
    }

    /// The blocks into which a block has been merged.
    func successors(of block: SourceBlock) -> [SourceBlock] {
        raw.filter { $0.path != block.path && $0.meta.sources.contains(block.meta.sources[0]) }
    }

    /// Reports the data in the wanted range that is skipped.
    func report(to context: ImportContext) {
        faults.forEach(context.fail)
        for path in partial {
            context.note("\(path) is left out: it has no meta.json, so its upload did not finish")
        }
        let isWanted = { (block: SourceBlock) in block.meta.range.overlaps(context.range) }
        for block in raw.filter(isWanted)
        where block.meta.tombstoneCount > 0 && block.tombstonesSize == nil {
            context.note(
                "\(block.path) has lost its tombstones, so its deleted samples are imported"
            )
        }
        report(marked: marked.filter(isWanted), to: context)
        report(downsampled: downsampled.filter(isWanted), to: context)
    }

    private func report(marked: [SourceBlock], to context: ImportContext) {
        guard !marked.isEmpty else { return }
        context.note("\(path): left out \(marked.count.of("block")) with a deletion mark")
        let kept = Set(raw.lazy.flatMap(\.meta.sources).map { ByteString($0) })
        for block in marked where !block.meta.isDownsampled {
            guard !block.meta.sources.allSatisfy({ kept.contains(ByteString($0)) }) else {
                continue
            }
            context.note(
                "no other block has the samples of \(block.path) \(SourceBlock.text(block.meta.range)); "
                    + "to import them, remove its deletion mark"
            )
        }
    }

    private func report(downsampled: [SourceBlock], to context: ImportContext) {
        guard !downsampled.isEmpty else { return }
        context.note(
            "\(path): left out \(downsampled.count.of("downsampled block")), "
                + "since only raw samples can be imported"
        )
        let covered = Dictionary(grouping: raw, by: \.meta.externalLabels)
        let streams = Dictionary(grouping: downsampled, by: \.meta.externalLabels)
        for (labels, blocks) in streams.sorted(by: { $0.key < $1.key }) {
            let wanted = blocks.map {
                TimeRange(
                    start: max($0.meta.range.start, context.range.start),
                    end: min($0.meta.range.end, context.range.end)
                )
            }
            for gap in Self.gaps(in: wanted, without: (covered[labels] ?? []).map(\.meta.range)) {
                context.fail(
                    "\(path): the history of \(labels) \(SourceBlock.text(gap)) is not imported: "
                        + "only downsampled blocks have it"
                )
            }
        }
    }

    /// The times that are in a `wanted` range but in no `covered` range.
    private static func gaps(in wanted: [TimeRange], without covered: [TimeRange]) -> [TimeRange] {
        func edges(_ ranges: [TimeRange], wanted: Int, covered: Int) -> [(Int64, Int, Int)] {
            ranges.filter { !$0.isEmpty }.flatMap {
                [($0.start, wanted, covered), ($0.end, -wanted, -covered)]
            }
        }
        let all = edges(wanted, wanted: 1, covered: 0) + edges(covered, wanted: 0, covered: 1)
        var gaps: [TimeRange] = []
        var (previous, wantedCount, coveredCount) = (Int64.min, 0, 0)
        for (time, wanted, covered) in all.sorted(by: <) {
            if wantedCount > 0, coveredCount == 0, time > previous {
                let start = gaps.last?.end == previous ? gaps.removeLast().start : previous
                gaps.append(TimeRange(start: start, end: time))
            }
            (previous, wantedCount, coveredCount) = (
                time, wantedCount + wanted, coveredCount + covered
            )
        }
        return gaps
    }
}
