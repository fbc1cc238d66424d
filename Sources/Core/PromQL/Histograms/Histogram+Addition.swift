public import MetricsModel

extension Histogram {
    /// The sum of two histograms, at the lower of their two resolutions.
    ///
    /// The smaller zero bucket is widened to match the larger one. With custom buckets, only the bounds that both
    /// histograms have remain.
    ///
    /// - Throws: An error if exactly one of the histograms has custom bounds.
    public func adding(
        _ other: Histogram
    ) throws(IncompatibleHistograms) -> (histogram: Histogram, notes: HistogramNotes) {
        var result = self
        let notes = try result.add(other)
        return (result, notes)
    }

    /// The difference of two histograms; see ``adding(_:)``.
    ///
    /// The reset hint is determined as for a sum. Callers that return the result to a user set its hint to `gauge`.
    public func subtracting(
        _ other: Histogram
    ) throws(IncompatibleHistograms) -> (histogram: Histogram, notes: HistogramNotes) {
        var result = self
        let notes = try result.subtract(other)
        return (result, notes)
    }

    mutating func add(_ other: Histogram) throws(IncompatibleHistograms) -> HistogramNotes {
        let traits = try accumulate(other, sign: 1)
        var notes: HistogramNotes = []
        if traits.hasConflictingResets { notes.insert(.conflictingResetsInAddition) }
        if traits.hasReconciledBounds { notes.insert(.boundsReconciledInAddition) }
        return notes
    }

    mutating func subtract(_ other: Histogram) throws(IncompatibleHistograms) -> HistogramNotes {
        let traits = try accumulate(other, sign: -1)
        var notes: HistogramNotes = []
        if traits.hasConflictingResets { notes.insert(.conflictingResetsInSubtraction) }
        if traits.hasReconciledBounds { notes.insert(.boundsReconciledInSubtraction) }
        return notes
    }

    /// The conditions found while combining two histograms, which the caller turns into the ``HistogramNotes`` for an
    /// addition or a subtraction.
    private struct SumTraits {
        var hasConflictingResets = false
        var hasReconciledBounds = false
    }

    private mutating func accumulate(
        _ other: Histogram,
        sign: Double
    ) throws(IncompatibleHistograms) -> SumTraits {
        guard usesCustomBounds == other.usesCustomBounds else {
            throw IncompatibleHistograms(schema: schema, otherSchema: other.schema)
        }
        var traits = SumTraits()
        traits.hasConflictingResets = resetHint.merge(other.resetHint)
        count += sign * other.count
        sum += sign * other.sum
        guard usesCustomBounds else {
            accumulateExponential(other, sign: sign)
            return traits
        }
        if customBounds == other.customBounds {
            positive.add(other.positive, sign: sign)
        } else {
            traits.hasReconciledBounds = true
            let common = CustomBoundsMapping.common(customBounds, other.customBounds)
            let mapping = CustomBoundsMapping(from: other.customBounds, to: common)
            positive = CustomBoundsMapping(from: customBounds, to: common).mapped(positive)
            positive.add(mapping.mapped(other.positive), sign: sign)
            customBounds = common
        }
        return traits
    }

    private mutating func accumulateExponential(_ other: Histogram, sign: Double) {
        guard zeroThreshold != other.zeroThreshold || schema != other.schema else {
            zeroCount += sign * other.zeroCount
            positive.add(other.positive, sign: sign)
            negative.add(other.negative, sign: sign)
            return
        }
        var other = other
        let threshold = commonZeroThreshold(with: other)
        widenZeroBucket(to: widenedZeroBucket(threshold: threshold))
        other.widenZeroBucket(to: other.widenedZeroBucket(threshold: threshold))
        reduce(toSchema: other.schema)
        other.reduce(toSchema: schema)
        zeroCount += sign * other.zeroCount
        positive.add(other.positive, sign: sign)
        negative.add(other.negative, sign: sign)
    }
}

extension Histogram.ResetHint {
    /// Combines the reset hints of two histograms that are added.
    ///
    /// - Returns: Whether the hints conflict, because one is `reset` and the other is `notReset`.
    mutating func merge(_ other: Histogram.ResetHint) -> Bool {
        switch (self, other) {
        case (.gauge, _), (_, .gauge):
            self = .gauge
        case (.reset, .notReset), (.notReset, .reset):
            self = .unknown
            return true
        case (.unknown, _), (_, .unknown):
            self = .unknown
        case (.reset, .reset), (.notReset, .notReset):
            break
        }
        return false
    }
}

extension Histogram.Buckets {
    /// Adds counts, multiplied by 1 or −1, in place.
    ///
    /// Allocates only if there are new buckets.
    mutating func add(_ other: Histogram.Buckets, sign: Double) {
        var position = 0
        for otherPosition in other.indexes.indices {
            let index = other.indexes[otherPosition]
            while position < indexes.count, indexes[position] < index { position += 1 }
            guard position < indexes.count, indexes[position] == index else {
                merge(other, from: otherPosition, at: position, sign: sign)
                return
            }
            counts[position] += sign * other.counts[otherPosition]
            position += 1
        }
    }

    /// Merges the buckets of `other` from position `otherStart` on into this list.
    ///
    /// This list does not yet contain the bucket at `otherStart`, which is inserted at position `start`.
    private mutating func merge(
        _ other: Histogram.Buckets,
        from otherStart: Int,
        at start: Int,
        sign: Double
    ) {
        let capacity = indexes.count + other.indexes.count - otherStart
        var merged = Histogram.Buckets()
        merged.indexes.reserveCapacity(capacity)
        merged.counts.reserveCapacity(capacity)
        merged.indexes.append(contentsOf: indexes[..<start])
        merged.counts.append(contentsOf: counts[..<start])
        var position = start
        for otherPosition in otherStart..<other.indexes.count {
            let index = other.indexes[otherPosition]
            while position < indexes.count, indexes[position] < index {
                merged.append(index: indexes[position], count: counts[position])
                position += 1
            }
            var count = sign * other.counts[otherPosition]
            if position < indexes.count, indexes[position] == index {
                count = counts[position] + count
                position += 1
            }
            merged.append(index: index, count: count)
        }
        merged.indexes.append(contentsOf: indexes[position...])
        merged.counts.append(contentsOf: counts[position...])
        self = merged
    }

    mutating func append(index: Int32, count: Double) {
        indexes.append(index)
        counts.append(count)
    }
}
