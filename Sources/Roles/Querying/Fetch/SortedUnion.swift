internal import MetricsModel

/// The union of several lists, sorted by bytes and without duplicates.
///
/// Most lists are already sorted, and many are equal, such as the values of a label in the blocks of several hours.
/// Lists from other processes may be unsorted and are sorted here.
enum SortedUnion {
    /// Returns the union of lists of strings, comparing the strings by their bytes and not by Unicode equivalence.
    static func strings(_ lists: [[String]]) -> [String] { unite(lists) }

    static func labels(_ lists: [[Labels]]) -> [Labels] { unite(lists) }

    private static func unite<Element: Ordered>(_ lists: [[Element]]) -> [Element] {
        var lists = lists.filter { !$0.isEmpty }.map { ascending($0) }
        // Merge the lists in pairs. With n lists, each element then takes part in only log₂(n) merges, and equal lists
        // quickly collapse into one.
        while lists.count > 1 {
            lists = stride(from: 0, to: lists.count, by: 2).map { index in
                guard index + 1 < lists.count else { return lists[index] }
                return united(lists[index], lists[index + 1])
            }
        }
        return lists.first ?? []
    }

    /// Merges two sorted lists.
    private static func united<Element: Ordered>(_ left: [Element], _ right: [Element]) -> [Element]
    {
        var (atLeft, atRight) = (0, 0)
        while atLeft < left.count, atLeft < right.count, left[atLeft].order(to: right[atLeft]) == 0
        {
            atLeft += 1
        }
        if atLeft == right.count { return left }
        if atLeft == left.count { return right }
        atRight = atLeft
        var united = Array(left[..<atLeft])
        united.reserveCapacity(max(left.count, right.count) + 16)
        while atLeft < left.count, atRight < right.count {
            let order = left[atLeft].order(to: right[atRight])
            united.append(order <= 0 ? left[atLeft] : right[atRight])
            if order <= 0 { atLeft += 1 }
            if order >= 0 { atRight += 1 }
        }
        united += left[atLeft...]
        united += right[atRight...]
        return united
    }

    /// The list sorted and without duplicates.
    private static func ascending<Element: Ordered>(_ list: [Element]) -> [Element] {
        guard list.indices.dropFirst().contains(where: { list[$0 - 1].order(to: list[$0]) >= 0 })
        else { return list }
        var unique: [Element] = []
        for element in list.sorted(by: { $0.order(to: $1) < 0 })
        where unique.last.map({ $0.order(to: element) < 0 }) ?? true {
            unique.append(element)
        }
        return unique
    }
}

private protocol Ordered: Sendable {
    /// Negative if this element comes first, zero if both are equal.
    func order(to other: Self) -> Int
}

extension Labels: Ordered {}

extension String: Ordered {
    fileprivate func order(to other: String) -> Int {
        var left = self
        var right = other
        return left.withUTF8 { left in right.withUTF8 { right in compareBytes(left, right) } }
    }
}
