/// Makes a failing case small: it applies reductions as long as the case still fails.
package enum Shrinker {
    /// - Parameters:
    ///   - attempts: The most candidates to try.
    ///   - fails: Whether a candidate still fails.
    /// - Returns: The smallest failing case that was found, or the given one.
    package static func shrink<Case>(
        _ first: Case,
        attempts: Int,
        reductions: (Case) -> [Case],
        fails: (Case) throws -> Bool
    ) rethrows -> Case {
        var smallest = first
        var left = attempts
        var isDone = false
        while !isDone {
            isDone = true
            for candidate in reductions(smallest) {
                guard left > 0 else { return smallest }
                left -= 1
                if try fails(candidate) {
                    smallest = candidate
                    isDone = false
                    break
                }
            }
        }
        return smallest
    }

    /// Shrinks a query.
    ///
    /// Shorter candidates are tried first.
    package static func shrink(
        _ query: QueryTree,
        attempts: Int = 2000,
        fails: (QueryTree) throws -> Bool
    ) rethrows -> QueryTree {
        try shrink(
            query,
            attempts: attempts,
            reductions: { tree in
                let size = tree.text.utf8.count
                return tree.reductions.map { (tree: $0, size: $0.text.utf8.count) }
                    .filter { $0.size < size }
                    .sorted { $0.size < $1.size }.map(\.tree)
            },
            fails: fails
        )
    }

    /// Shrinks the data with which a query fails.
    package static func shrink(
        _ data: DataSet,
        attempts: Int = 2000,
        fails: (DataSet) throws -> Bool
    ) rethrows -> DataSet {
        try shrink(data, attempts: attempts, reductions: \.reductions, fails: fails)
    }
}
