/// Consecutive spans of time; each ends with its edge, and begins after the edge before.
struct Slots: Sendable {
    static let minute: Int64 = 60_000
    static let hour = 60 * minute
    static let day = 24 * hour

    /// Milliseconds since the Unix epoch; at least two, and ascending.
    let edges: [Int64]

    init(edges: [Int64]) { self.edges = edges }

    /// Divides a range at the times that are a multiple of `length` away from `origin`.
    ///
    /// A first slot of less than half that length is joined with the next one.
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

    /// The slot of a time; −1 before the first one, and `count` after the last one.
    func slot(of time: Int64) -> Int { edges.firstIndex(from: { $0 >= time }) - 1 }

    /// The slots that overlap a part of the range.
    func indices(in part: ClosedRange<Int64>) -> Range<Int> {
        slot(of: part.lowerBound + 1)..<slot(of: part.upperBound) + 1
    }

    /// Returns these slots, cut to a part of the range.
    func cut(to part: ClosedRange<Int64>) -> Slots {
        Slots(edges: [part.lowerBound] + edges[indices(in: part).dropFirst()] + [part.upperBound])
    }
}

extension Int64 {
    func roundedDown(to length: Int64) -> Int64 { self - (self % length + length) % length }
}
