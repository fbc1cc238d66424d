internal import MetricsModel

extension LabelIndex {
    /// The maximum number of matchers in one search that use each of two optimizations.
    ///
    /// - Intersecting a matcher's postings with the candidates is limited because it runs under the head's lock. Any
    ///   further matchers test the candidates one by one, which the search does in short slices.
    /// - Caching a matcher's result for each value of its label is limited because the cache takes a byte per value.
    ///   Any further matchers are evaluated again for each candidate.
    private static let usualMatcherCount = 16

    /// Returns the ascending serials of the series that may match `matchers` (the candidates), and the tests that each
    /// candidate still has to pass.
    ///
    /// If any matchers require one of a fixed list of values, the most selective of them supplies the candidates from
    /// its postings. The postings of the other such matchers are intersected with the candidates if that is cheaper
    /// than testing the labels of each candidate. If no matcher has such a list, ``scan(_:)`` finds the candidates.
    func candidates(
        for matchers: [LabelMatcher]
    ) -> (serials: [UInt32], tests: [PairTest]) {
        var named: [(pairs: [UInt32], count: Int, matcher: LabelMatcher)] = []
        var tests: [PairTest] = []
        func test(_ matcher: LabelMatcher) {
            let caches = tests.count < Self.usualMatcherCount
            tests.append(PairTest(matcher, name(matcher.name), cachesVerdicts: caches))
        }
        for matcher in matchers where !matcher.matchesEverything {
            guard !matcher.matchesEmpty, let literals = matcher.literals else {
                test(matcher)
                continue
            }
            let pairs = pairs(name: matcher.name, values: literals)
            guard !pairs.isEmpty else { return ([], []) }
            named.append((pairs, serialCount(with: pairs), matcher))
        }
        named.sort { $0.count < $1.count }
        guard let first = named.first else { return scan(tests) }
        var serials = serials(with: first.pairs)
        for (index, other) in named.enumerated().dropFirst() {
            if index < Self.usualMatcherCount, other.count / 8 <= serials.count {
                serials =
                    other.pairs.count == 1
                    ? intersection(serials, with: other.pairs[0])
                    : Self.intersection(serials, self.serials(with: other.pairs))
            } else {
                test(other.matcher)
            }
        }
        return (serials, tests)
    }

    /// The numbers of the label pairs that combine `name` with each of `values`, omitting pairs that no series ever
    /// had.
    ///
    /// `values` must not contain duplicates.
    private func pairs(name: String, values: [String]) -> [UInt32] {
        guard let name = self.name(name) else { return [] }
        return values.compactMap { pair(name: name, value: $0) }
    }

    private func serialCount(with pairs: [UInt32]) -> Int {
        pairs.reduce(0) { $0 + self.pairs.serialCount(with: $1) }
    }

    /// The ascending serials of the series that have any of the given pairs, which must share one label name.
    private func serials(with pairs: [UInt32]) -> [UInt32] {
        var all: [UInt32] = []
        all.reserveCapacity(serialCount(with: pairs))
        for pair in pairs {
            self.pairs.visitSerials(with: pair) { serial in
                all.append(serial)
                return true
            }
        }
        // Sorting is enough, and no duplicates need to be removed: a series has only one value for a name, so no serial
        // is in two postings lists.
        if pairs.count > 1 { all.sort() }
        return all
    }

    /// Finds candidates by testing all values of one label.
    ///
    /// It considers only labels that a matching series must have, and chooses the one with the fewest values.
    private func scan(_ tests: [PairTest]) -> (serials: [UInt32], tests: [PairTest]) {
        var best: (index: Int, name: UInt32, valueCount: Int)?
        for (index, test) in tests.enumerated() where !test.absentPasses {
            guard let name = test.name else { return ([], []) }
            let valueCount = pairs.names[Int(name)].pairs.count
            if best.map({ valueCount < $0.valueCount }) ?? true {
                best = (index, name, valueCount)
            }
        }
        guard let best else { return (Array(0..<UInt32(serialCount)), tests) }
        var others = tests
        var test = others.remove(at: best.index)
        var passing: [UInt32] = []
        for (place, pair) in pairs.names[Int(best.name)].pairs.enumerated()
        where test.passes(place: UInt32(place), of: best.name, in: self) {
            passing.append(pair)
        }
        guard serialCount(with: passing) * 2 < serialCount else {
            // At least half of the series match, so return all serials: testing each series is cheaper than sorting so
            // many postings.
            return (Array(0..<UInt32(serialCount)), others + [test])
        }
        return (serials(with: passing), others)
    }

    /// Returns those of the ascending `serials` whose series have the label pair `pair`.
    private func intersection(_ serials: [UInt32], with pair: UInt32) -> [UInt32] {
        serials.withUnsafeBufferPointer { serials in
            [UInt32](unsafeUninitializedCapacity: serials.count) { common, commonCount in
                var (position, count) = (0, 0)
                pairs.visitSerials(with: pair) { serial in
                    while position < serials.count, serials[position] < serial { position += 1 }
                    guard position < serials.count else { return false }
                    if serials[position] == serial {
                        common[count] = serial
                        count += 1
                    }
                    return true
                }
                commonCount = count
            }
        }
    }

    /// The numbers that are in both ascending lists.
    ///
    /// The longer list is searched with exponential (galloping) search.
    private static func intersection(_ left: [UInt32], _ right: [UInt32]) -> [UInt32] {
        let (short, long) = left.count < right.count ? (left, right) : (right, left)
        var common: [UInt32] = []
        var position = 0
        for serial in short {
            var step = 1
            while position + step < long.count, long[position + step] < serial { step *= 2 }
            var low = position + step / 2
            var high = min(position + step, long.count)
            while low < high {
                let middle = (low + high) / 2
                if long[middle] < serial { low = middle + 1 } else { high = middle }
            }
            position = low
            guard position < long.count else { break }
            if long[position] == serial { common.append(serial) }
        }
        return common
    }
}
