package import MetricsModel

extension Histogram {
    /// Checks the invariants of a histogram that counts real observations; the checks are the same for all input
    /// formats.
    package func checkValues() throws(HistogramFault) {
        guard !(zeroCount < 0), !(count < 0) else { throw .negativeCount }
        guard zeroThreshold >= 0 else { throw .invalidZeroThreshold(zeroThreshold) }
        guard usesCustomBounds else {
            guard customBounds.isEmpty else { throw .invalidCustomBuckets }
            return
        }
        guard customBounds.allSatisfy(\.isFinite),
            zip(customBounds, customBounds.dropFirst()).allSatisfy(<),
            zeroCount == 0, zeroThreshold == 0, negative.isEmpty,
            // An index may equal the number of bounds, because the last bucket has no explicit bound and ends at +Inf.
            positive.indexes.allSatisfy({ $0 >= 0 && Int($0) <= customBounds.count })
        else { throw .invalidCustomBuckets }
    }

    /// Checks a histogram that did not come from a ``HistogramMessage``, which does these checks itself.
    ///
    /// - Parameter isObserved: Whether the histogram counts real observations; false for the result of a rule, which
    ///   may have negative counts.
    func check(isObserved: Bool) throws(HistogramFault) {
        guard Self.isKnown(schema: schema) else { throw .unknownSchema(Int64(schema)) }
        guard elementCount <= Self.maximumElementCount else {
            throw .tooManyBuckets(elementCount, limit: Self.maximumElementCount)
        }
        guard isStorable else { throw .spansAndBucketsDiffer }
        guard isObserved else { return }
        guard !positive.counts.contains(where: { $0 < 0 }),
            !negative.counts.contains(where: { $0 < 0 })
        else { throw .negativeCount }
        try checkValues()
    }
}
