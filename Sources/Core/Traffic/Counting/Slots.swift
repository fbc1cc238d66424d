internal import MetricsModel

/// Consecutive spans of time; slot `i` begins after `edges[i]` and ends with `edges[i + 1]`, inclusive.
struct Slots: Sendable {
    static let minute: Int64 = 60_000
    static let hour = 60 * minute
    static let day = 24 * hour

    /// The boundaries of the slots, in milliseconds since the Unix epoch; there are at least two, in ascending order.
    let edges: [Int64]

    init(edges: [Int64]) { self.edges = edges }

    /// Divides a range into slots whose boundaries lie at `origin` plus multiples of `length`.
    ///
    /// If the first slot would be at most half as long as `length`, it is joined with the next one.
    init(_ range: ClosedRange<Int64>, length: Int64, origin: Int64 = 0) {
        let first =
            (range.lowerBound + length / 2 - origin).roundedDown(to: length) + origin + length
        edges =
            [range.lowerBound] + stride(from: first, to: range.upperBound, by: Int(length)) + [
                range.upperBound
            ]
    }

    var count: Int { edges.count - 1 }

    var range: ClosedRange<Int64> { edges[0]...edges[count] }

    subscript(slot: Int) -> ClosedRange<Int64> { edges[slot]...edges[slot + 1] }

    /// The index of the slot that contains `time`; −1 before the first slot, and `count` after the last slot.
    func slot(of time: Int64) -> Int { edges.partitioningIndex(where: { $0 >= time }) - 1 }

    /// The slots that overlap a part of the range.
    func indices(in part: ClosedRange<Int64>) -> Range<Int> {
        slot(of: part.lowerBound + 1)..<slot(of: part.upperBound) + 1
    }

    /// Returns these slots, cut to a part of the range.
    func cut(to part: ClosedRange<Int64>) -> Slots {
        Slots(edges: [part.lowerBound] + edges[indices(in: part).dropFirst()] + [part.upperBound])
    }

    /// Adds samples to `row`, where each sample holds the events of the `length` milliseconds before it.
    ///
    /// A sample that spans several slots is divided among them in proportion to time.
    func spread(_ columns: SampleColumns, length: Int64, into row: inout [Double]) {
        let (first, last) = (edges[0], edges[count] + length)
        var slot = 0
        for (end, value) in zip(columns.timestamps, columns.values)
        where end > first && end < last && value != 0 && value.isFinite {
            let start = end - length
            while edges[slot + 1] <= start { slot += 1 }
            guard start < edges[slot] || end > edges[slot + 1] else {
                row[slot] += value
                continue
            }
            for slot in (slot..<row.count).prefix(while: { edges[$0] < end }) {
                row[slot] +=
                    value * Double(min(end, edges[slot + 1]) - max(start, edges[slot]))
                    / Double(length)
            }
        }
    }
}

extension TimeRange {
    /// Creates the range that excludes the start of `span` and includes its end.
    init(after span: ClosedRange<Int64>) {
        self.init(start: span.lowerBound + 1, end: span.upperBound + 1)
    }
}

extension Int64 {
    func roundedDown(to length: Int64) -> Int64 { self - (self % length + length) % length }
}
