/// The sizes of all heads at which an ingester flushes early and refuses new series.
struct MemoryMarks: Equatable {
    /// The size from which writes of tenants with more than their share are refused.
    let limit: Int

    /// Above this size, windows are flushed before they end.
    ///
    /// Four fifths of the limit, so that a flush can finish in time.
    var highMark: Int { limit / 5 * 4 }

    /// The size from which new series of tenants with more than their share are refused.
    var seriesMark: Int { limit / 10 * 9 }

    /// The maximum size in bytes of a tenant's exemplars, and separately of its metadata; no flush frees either.
    var annotationSize: Int { max(limit / 8, 1 << 20) }

    /// The estimated growth in bytes after which a head is measured again.
    var step: Int { limit / 100 }

    /// A flush ends at this size, so that the next samples do not start another one.
    var target: Int { limit / 5 * 3 }

    /// The tenants to flush: the largest ones, until their total size covers the excess over ``target``.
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
