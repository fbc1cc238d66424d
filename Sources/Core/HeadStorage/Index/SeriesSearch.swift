internal import MetricsModel

/// A search for series that is continued in slices, so that each slice locks the head only for a short time.
///
/// The candidates are determined at the start, but the samples of a series are read only when its slice is processed.
public struct SeriesSearch: Sendable {
    let matchers: [LabelMatcher]
    let range: TimeRange
    /// The generation of the label index that the serials belong to.
    let generation: UInt64
    /// Serials of the series that may match, ascending or descending.
    let candidates: [UInt32]
    /// The tests that a candidate still has to pass.
    var tests: [PairTest]
    /// Index of the next candidate.
    var position = 0
    /// Index after the last candidate.
    private(set) var end: Int

    init(
        matchers: [LabelMatcher],
        range: TimeRange,
        generation: UInt64,
        candidates: [UInt32],
        tests: [PairTest]
    ) {
        self.matchers = matchers
        self.range = range
        self.generation = generation
        self.candidates = candidates
        self.tests = tests
        end = candidates.count
    }

    /// How many candidates are left.
    public var leftCount: Int { end - position }

    /// The same search in the opposite order.
    var reversed: SeriesSearch {
        SeriesSearch(
            matchers: matchers,
            range: range,
            generation: generation,
            candidates: candidates.reversed(),
            tests: tests
        )
    }

    /// Skips all remaining candidates.
    mutating func finish() { position = end }

    /// Whether all candidates were looked at.
    public var isFinished: Bool { position == end }

    /// Divides the rest of the search into parts of about equal size, which can run in parallel.
    ///
    /// The parts are in the order of the candidates.
    ///
    /// - Parameter count: At least 1.
    public func parts(_ count: Int) -> [SeriesSearch] {
        (0..<count).map { number in
            var part = self
            part.position = position + leftCount * number / count
            part.end = position + leftCount * (number + 1) / count
            return part
        }
    }
}

/// Tests series against one matcher, and can cache the result for each value of the matcher's label.
struct PairTest: Sendable {
    let matcher: LabelMatcher
    /// Number of the label name; nil if no series has the label.
    let name: UInt32?
    /// Whether a series without the label matches.
    let absentPasses: Bool
    private let cachesVerdicts: Bool
    /// The verdict for each value, by its position among the values of the label name.
    private var verdicts: [Verdict] = []

    private enum Verdict: UInt8 {
        case unknown
        case passes
        case fails
    }

    init(_ matcher: LabelMatcher, _ name: UInt32?, cachesVerdicts: Bool) {
        self.cachesVerdicts = cachesVerdicts
        self.matcher = matcher
        self.name = name
        absentPasses = matcher.matchesEmpty
    }

    /// Whether the series with this serial passes the matcher.
    @inline(__always)
    mutating func passes(_ serial: UInt32, in index: borrowing LabelIndex) -> Bool {
        guard let name, let place = index.place(of: serial, name: name) else { return absentPasses }
        return passes(place: place, of: name, in: index)
    }

    /// Whether a label value passes the matcher; `place` is the value's position among the values of the label `name`.
    @inline(__always)
    mutating func passes(
        place: UInt32,
        of name: UInt32,
        in index: borrowing LabelIndex
    ) -> Bool {
        // Values may have been added since the search began.
        if verdicts.count <= Int(place) {
            guard cachesVerdicts else { return matches(place: place, of: name, in: index) }
            let count = index.pairs.names[Int(name)].pairs.count
            verdicts += repeatElement(.unknown, count: count - verdicts.count)
        }
        switch verdicts[Int(place)] {
        case .passes: return true
        case .fails: return false
        case .unknown:
            let passes = matches(place: place, of: name, in: index)
            verdicts[Int(place)] = passes ? .passes : .fails
            return passes
        }
    }

    private func matches(place: UInt32, of name: UInt32, in index: borrowing LabelIndex) -> Bool {
        let pair = index.pairs.names[Int(name)].pairs[Int(place)]
        return index.symbols.withBytes(of: index.pairs.pairs[Int(pair)].value) {
            matcher.matches($0)
        }
    }
}
