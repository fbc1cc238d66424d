/// The memory limit of all heads, and what happens when it is near.
struct MemoryBudget: Equatable {
    /// From this size on, writes of tenants with more than their share are refused.
    let limit: Int

    enum Level: Equatable {
        case normal
        /// Windows are flushed before they end.
        case high
        /// Windows are flushed before they end, and writes are refused; see ``MemoryShares``.
        case full
    }

    /// Above this size, windows are flushed before they end.
    ///
    /// Four fifths of the limit, so that a flush can finish in time.
    var highMark: Int { limit / 5 * 4 }

    /// From this size on, new series of tenants with more than their share are refused.
    var seriesMark: Int { limit / 10 * 9 }

    /// How far tenants with less than their share may go beyond the limit, while the others cannot be flushed.
    var reserve: Int { limit / 4 }

    /// Memory is measured again when writes have added about so much.
    var step: Int { limit / 100 }

    /// A flush ends at this size, so that the next samples do not start another one.
    var target: Int { limit / 5 * 3 }

    func level(of size: Int) -> Level {
        if size >= limit { return .full }
        return size > highMark ? .high : .normal
    }

    /// The tenants to flush: the largest ones, until they have enough memory together.
    ///
    /// - Parameter sizes: Bytes of each tenant; the result has positions in this list.
    func largest(of sizes: [Int]) -> [Int] {
        var excess = sizes.reduce(0, +) - target
        var chosen: [Int] = []
        for number in sizes.indices.sorted(by: { (sizes[$0], $1) > (sizes[$1], $0) })
        where excess > 0 && sizes[number] > 0 {
            chosen.append(number)
            excess -= sizes[number]
        }
        return chosen
    }
}
