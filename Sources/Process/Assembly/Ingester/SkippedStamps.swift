internal import Synchronization

/// The range of log stamps that this process has skipped.
///
/// The range lies between the stamp that the process found on its disk and the first stamp that it wrote. If another
/// process has seen a stamp in this range, an earlier run must have written that stamp. The disk is then an older copy.
final class SkippedStamps: Sendable {
    private let found: Int64
    private let end = Atomic(Int64.max)

    init(after found: Int64) { self.found = found }

    func end(at stamp: Int64) { end.min(stamp, ordering: .relaxed) }

    /// Returns whether a stamp is in the skipped range.
    ///
    /// The result is true at most once, because the loss that the caller then records covers the whole range.
    func revealsCopy(_ stamp: Int64) -> Bool {
        guard found < stamp, stamp < end.load(ordering: .relaxed) else { return false }
        end(at: found)
        return true
    }
}
