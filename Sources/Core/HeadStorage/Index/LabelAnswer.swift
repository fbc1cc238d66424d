public import MetricsModel

/// The cached result of a search for label names or values over all series.
///
/// For each name or value in the result, the search found one sample as evidence that a series uses it. The result is
/// valid for every time range that contains all of these samples. It stays valid until one of the samples leaves
/// memory, or a new name or value is added.
public struct LabelAnswer: Sendable {
    /// The label names or values, in byte order.
    public let strings: [String]
    fileprivate let generation: UInt64
    fileprivate let name: UInt32?
    fileprivate let knownSampleTimes: ClosedRange<Int64>
}

extension Head {
    /// Converts a finished search without matchers into a cacheable result; nil if the result cannot be reused for
    /// other time ranges.
    ///
    /// - Parameter strings: The names or values that the search found.
    public func lasting(_ search: LabelSearch, _ strings: [String]) -> LabelAnswer? {
        guard isCurrent(search), let knownSampleTimes = search.knownSampleTimes,
            search.isFound.allSatisfy(\.self), strings.count == placeCount(search.name)
        else { return nil }
        return LabelAnswer(
            strings: strings,
            generation: labelGeneration,
            name: search.name,
            knownSampleTimes: knownSampleTimes
        )
    }

    /// Whether a cached result is still what a search over the given range would find.
    public func holds(_ answer: LabelAnswer, in range: TimeRange) -> Bool {
        answer.generation == labelGeneration && placeCount(answer.name) == answer.strings.count
            && range.start <= answer.knownSampleTimes.lowerBound
            && answer.knownSampleTimes.upperBound < range.end
            && newestDropped < answer.knownSampleTimes.lowerBound
    }

    /// The number of values that the label `name` has or had; if `name` is nil, the number of current and former label
    /// names.
    private func placeCount(_ name: UInt32?) -> Int {
        let names = labelIndex.pairs.names
        return name.map { names[Int($0)].pairs.count } ?? names.count
    }
}
