internal import Synchronization

/// Parts of an aggregation that are no longer needed, for their memory.
///
/// With many groups and steps, a part takes megabytes: allocating them for each part costs more than filling them.
final class FoldPool<Fold: GroupFold>: Sendable {
    private let free = Mutex<[GroupedFold<Fold>]>([])

    /// An empty part, if there is one.
    func take() -> GroupedFold<Fold>? { free.withLock { $0.popLast() } }

    /// Empties a part and keeps it.
    func give(_ part: inout GroupedFold<Fold>) {
        part.removeAll()
        free.withLock { [part] in $0.append(part) }
    }
}
