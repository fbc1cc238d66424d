public import ClusterInterface
internal import MetricsModel

/// Decides which of a day's blocks are merged.
///
/// Once a day is over, its blocks become one block, or several with different series if one would be too large. Blocks
/// with late samples are merged in batches at first, and later with the whole day. Before the day is over, only
/// two-hour windows with many small blocks are merged. Every job leaves fewer blocks whose level is below ``dayLevel``,
/// so a day cannot produce jobs forever.
public struct CompactionPlan: Sendable, Equatable {
    /// A change to live blocks of one day.
    public enum Job: Sendable, Equatable {
        /// Merges at least two blocks into one, or into several with different series.
        case merge([BlockRecord], level: Int)
        /// Raises a single block to the day's level without reading it.
        case promote(BlockRecord)
    }

    /// The level of a block that was merged from only some of a day's blocks, such as those of one window.
    public static let windowLevel = 1
    /// The level of a block that holds a day.
    public static let dayLevel = 2
    /// The length of a window, in milliseconds.
    static let window: Int64 = 7_200_000
    /// The maximum size in bytes of a block that counts as small.
    ///
    /// Before a day is over, only small blocks are inputs of merges.
    static let smallSize = 8 << 20
    /// The number of small blocks in a window that makes a merge worthwhile.
    static let smallCount = 4
    /// The number of small flushed blocks that are merged without waiting for the end of their window.
    static let earlyCount = 16
    /// The milliseconds for which a flushed block stays unmerged, so that replicas can compare their series with it.
    static let comparisonTime: Int64 = 300_000
    /// The number of blocks with late samples that makes a merge with the day's blocks worthwhile.
    static let lateCount = 8
    /// The limit in bytes on the total size of a day's blocks with late samples that wait for a merge.
    ///
    /// If a day is already in the bucket, these blocks are normally not merged to the day level until late samples stop
    /// arriving. Once the blocks reach this limit, they no longer wait.
    static let largestWaitingSize = 1 << 30

    /// The jobs, in order of time.
    ///
    /// No block is in two jobs.
    public let jobs: [Job]

    /// - Parameters:
    ///   - blocks: The tenant's live blocks in the order of the catalog; blocks of other days may be included.
    ///   - held: Blocks that must not be merged now.
    ///   - now: The current time in milliseconds since the Unix epoch.
    public init(
        day: CompactionDay,
        blocks: [BlockRecord],
        held: [BlockRecord] = [],
        now: Int64,
        settings: CompactionSettings
    ) {
        self.init(day: day, blocks: blocks, held: held, isQuiet: true, now: now, settings: settings)
    }

    /// - Parameter isQuiet: Whether late samples have stopped arriving, which matters if the day is already in the
    ///   bucket.
    init(
        day: CompactionDay,
        blocks: [BlockRecord],
        held: [BlockRecord],
        isQuiet: Bool,
        now: Int64,
        settings: CompactionSettings
    ) {
        let range = day.range
        let own = blocks.filter { $0.tenant == day.tenant && range.contains($0.range.start) }
        let fresh = own.filter { $0.level < Self.dayLevel }
        let merged = own.filter { $0.level >= Self.dayLevel }
        let isDayHeld = held.contains {
            $0.level >= Self.dayLevel && range.contains($0.range.start)
        }
        let isMoved = merged.contains { $0.objectKey != nil }
        if isDayHeld || isMoved && !isQuiet && Self.size(fresh) < Self.largestWaitingSize {
            // Merge the new blocks only with each other. This branch covers two cases: a day-level block must not be
            // merged now, or a day-level block is already in the bucket and more late samples are expected.
            jobs =
                fresh.count >= Self.lateCount
                ? [
                    .merge(
                        Self.smallest(settings.maximumInputs, of: fresh),
                        level: Self.windowLevel
                    )
                ]
                : []
        } else if isMoved {
            jobs = Self.late(fresh, beside: merged, isQuiet: isQuiet, settings)
        } else if Self.isOver(range.end, now, settings.delay) {
            jobs = Self.whole(
                fresh,
                merged,
                isSettled: Self.isOver(range.end, now, settings.lateTime),
                settings
            )
        } else {
            jobs = Self.windows(fresh, now, settings)
        }
    }

    /// The jobs of a day that is over; at most one.
    private static func whole(
        _ fresh: [BlockRecord],
        _ merged: [BlockRecord],
        isSettled: Bool,
        _ settings: CompactionSettings
    ) -> [Job] {
        guard let first = fresh.first else { return [] }
        if fresh.count + merged.count > settings.maximumInputs {
            // There are too many blocks for one merge. So merge the new blocks first; a later job merges the result
            // with the day-level blocks.
            return fresh.count > 1
                ? [.merge(smallest(settings.maximumInputs, of: fresh), level: windowLevel)]
                : [.promote(first)]
        }
        if merged.isEmpty {
            return fresh.count > 1 ? [.merge(fresh, level: dayLevel)] : [.promote(first)]
        }
        let isMuch = size(fresh) >= size(merged) / 4 || fresh.count >= lateCount
        guard isSettled || isMuch else { return [] }
        let all = (fresh + merged).sorted { ($0.range.start, $0.id) < ($1.range.start, $1.id) }
        return [.merge(all, level: dayLevel)]
    }

    /// The jobs of a day that is already in the bucket; at most one.
    ///
    /// Rewriting is costly there, because replaced objects are kept for weeks. So blocks with late samples are usually
    /// merged only with small day-level blocks, whose total size does not exceed that of the late blocks. If no
    /// day-level block is that small, the late blocks become a separate small day-level block.
    private static func late(
        _ fresh: [BlockRecord],
        beside merged: [BlockRecord],
        isQuiet: Bool,
        _ settings: CompactionSettings
    ) -> [Job] {
        guard let first = fresh.first else { return [] }
        guard fresh.count <= settings.maximumInputs else {
            return [.merge(smallest(settings.maximumInputs, of: fresh), level: windowLevel)]
        }
        // If the day already has many blocks, allow rewriting more bytes than the late blocks have, so that small day
        // blocks do not pile up.
        let spare = merged.count > lateCount ? min(smallSize, size(merged) / 16) : 0
        var left = isQuiet ? max(size(fresh), spare) : 0
        let taken = merged.sorted { ($0.size, $0.id) < ($1.size, $1.id) }
            .prefix(settings.maximumInputs - fresh.count)
            .prefix { block in
                left -= block.size
                return left >= 0
            }
        let all = (fresh + taken).sorted { ($0.range.start, $0.id) < ($1.range.start, $1.id) }
        return [all.count > 1 ? .merge(all, level: dayLevel) : .promote(first)]
    }

    /// The jobs of a day that is not over yet.
    private static func windows(
        _ fresh: [BlockRecord],
        _ now: Int64,
        _ settings: CompactionSettings
    ) -> [Job] {
        let small = fresh.filter { $0.size <= smallSize }
        let byWindow = Dictionary(grouping: small) { $0.range.start / window }
        // Take the start of the newest block as the time up to which the ingesters have flushed. This holds for any
        // flush delay of the ingesters.
        let flushedUntil = min(now, fresh.map(\.range.start).max() ?? .min)
        return byWindow.sorted { $0.key < $1.key }.compactMap { number, blocks in
            let (end, overflows) = ((number + 1).multipliedReportingOverflow(by: window))
            let isComplete = !overflows && isOver(end, now, settings.delay)
            // A block that was already merged within its window waits until the window is complete, so that its samples
            // are not rewritten by every early merge.
            let due = blocks.filter {
                isComplete
                    || $0.level < windowLevel && isOver($0.range.end, flushedUntil, comparisonTime)
            }
            guard due.count >= (isComplete ? smallCount : earlyCount) else { return nil }
            return .merge(smallest(settings.maximumInputs, of: due), level: windowLevel)
        }
    }

    private static func isOver(_ end: Int64, _ now: Int64, _ delay: Int64) -> Bool {
        let (due, overflows) = end.addingReportingOverflow(delay)
        return !overflows && now >= due
    }

    /// Returns the `count` smallest blocks, in the order of the catalog.
    ///
    /// Choosing the smallest blocks avoids rewriting the same samples repeatedly, because the results of earlier merges
    /// tend to be larger than the blocks that have not been merged yet.
    private static func smallest(_ count: Int, of blocks: [BlockRecord]) -> [BlockRecord] {
        blocks.indices.sorted { (blocks[$0].size, $0) < (blocks[$1].size, $1) }
            .prefix(count).sorted().map { blocks[$0] }
    }

    private static func size(_ blocks: [BlockRecord]) -> Int { blocks.reduce(0) { $0 + $1.size } }
}
