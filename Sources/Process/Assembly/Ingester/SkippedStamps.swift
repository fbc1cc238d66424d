internal import Synchronization

/// The stamps between the one that a process has found on its disk and the first one that it has set.
///
/// If anybody has seen one of them, the disk is an older copy.
final class SkippedStamps: Sendable {
    private let found: Int64
    private let end = Atomic(Int64.max)

    init(after found: Int64) { self.found = found }

    func end(at stamp: Int64) { end.min(stamp, ordering: .relaxed) }

    /// Whether a stamp is one of the skipped ones; it is true only once, because one gap covers them all.
    func revealsCopy(_ stamp: Int64) -> Bool {
        guard found < stamp, stamp < end.load(ordering: .relaxed) else { return false }
        end(at: found)
        return true
    }
}
