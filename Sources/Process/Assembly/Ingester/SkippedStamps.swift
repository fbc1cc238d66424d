internal import Synchronization

/// The range between the log stamp that this process found on its disk and the first stamp that it wrote.
///
/// If another process has seen a stamp in this range, the disk is an older copy.
final class SkippedStamps: Sendable {
    private let found: Int64
    private let end = Atomic(Int64.max)

    init(after found: Int64) { self.found = found }

    func end(at stamp: Int64) { end.min(stamp, ordering: .relaxed) }

    /// Returns whether a stamp is in the skipped range; true at most once, because one log gap covers the whole range.
    func revealsCopy(_ stamp: Int64) -> Bool {
        guard found < stamp, stamp < end.load(ordering: .relaxed) else { return false }
        end(at: found)
        return true
    }
}
