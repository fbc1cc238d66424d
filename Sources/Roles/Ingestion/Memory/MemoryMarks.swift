/// The thresholds for the total size of all heads, in bytes, at which an ingester flushes early and refuses new series.
struct MemoryMarks: Equatable {
    /// The total size from which writes are refused for tenants that use more than their share of the memory.
    let limit: Int

    /// Above this size, windows are flushed before they end.
    ///
    /// It is four fifths of the limit, so that a flush can finish before the limit is reached.
    var highMark: Int { limit / 5 * 4 }

    /// The total size from which new series are refused for tenants that use more than their share of the memory.
    var seriesMark: Int { limit / 10 * 9 }

    /// The size limit in bytes that applies separately to a tenant's exemplars and to its metadata.
    ///
    /// A flush frees neither exemplars nor metadata.
    var annotationSize: Int { max(limit / 8, 1 << 20) }

    /// The estimated growth in bytes after which a head is measured again.
    var step: Int { limit / 100 }

    /// The total size at which an early flush stops, low enough that the next samples do not start another flush.
    var target: Int { limit / 5 * 3 }

    /// The tenants to flush: the largest ones, until their total size covers the excess over ``target``.
    ///
    /// - Parameter sizes: The size of each tenant's head in bytes; the result consists of indices into this array.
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
