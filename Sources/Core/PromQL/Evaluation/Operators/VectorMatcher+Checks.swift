internal import MetricsModel

/// Checks that matches are unique.
extension VectorMatcher {
    /// Throws if two elements of the "one" side are in the same match group and have values at the same step.
    func checkOneSide(
        _ indexes: ArraySlice<Int>,
        _ group: MatchGroups.Group
    ) throws(EvaluationError) {
        guard indexes.count > 1 else { return }
        var owner = [Int](repeating: -1, count: isActive.count)
        for index in indexes {
            for step in one[index].steps
            where one[index].isPresent(at: step) && isActive[step] {
                guard owner[step] < 0 else {
                    throw duplicate(
                        one[owner[step]].labels,
                        one[index].labels,
                        groups.key(group)
                    )
                }
                owner[step] = index
            }
        }
    }

    private func duplicate(_ first: Labels, _ second: Labels, _ key: Labels) -> EvaluationError {
        let names = [first, second].map(QuotedText.labels).sorted {
            $0.utf8.lexicographicallyPrecedes($1.utf8)
        }
        return .execution(
            message: "found duplicate series for the match group \(QuotedText.labels(key)) on the "
                + "\(manyIsRight ? "left" : "right") hand-side of the operation: "
                + "[\(names.joined(separator: ", "))];many-to-many matching not allowed: "
                + "matching labels must be unique on one side"
        )
    }

    /// Throws if two results of the "many" side have the same labels at the same step.
    mutating func checkManySide(
        _ manyIndexes: ArraySlice<Int>,
        _ oneIndexes: ArraySlice<Int>
    ) throws(EvaluationError) {
        if matching.cardinality == .oneToOne {
            let presence = StepPresence(oneIndexes.map { one[$0] })
            var isTaken = [Bool](repeating: false, count: isActive.count)
            for index in manyIndexes {
                let isMixed = hasHistograms(many[index], oneIndexes)
                // With histograms, `areCompatible` searches `oneIndexes` at every step, so the work that is counted
                // for the stop check grows with the number of steps.
                try stop.count(oneIndexes.count * (isMixed ? many[index].steps.count : 1))
                for step in many[index].steps
                where many[index].isPresent(at: step) && isActive[step]
                    && (presence[step] || oneFill != nil)
                    && (!isMixed || areCompatible(many[index], oneIndexes, at: step))
                {
                    guard !isTaken[step] else {
                        throw .execution(
                            message: "multiple matches for labels: many-to-one matching must be "
                                + "explicit (group_left/group_right)"
                        )
                    }
                    isTaken[step] = true
                }
            }
            return
        }
        // Two elements can only get the same result labels if labels are removed or replaced.
        guard matchLabels.canCollide else { return }
        for partner in oneIndexes {
            try stop.count(manyIndexes.count * EvaluationControl.labelWeight)
            results.removeAll()
            let numbers = try manyIndexes.map { index throws(EvaluationError) in
                try resultMemory.cover(2 * results.keySize)
                return results.group(
                    matchLabels.labels(many[index].labels, one[partner].labels).key
                )
            }
            guard results.count < manyIndexes.count else { continue }
            let members = GroupMembers(numbers, groupCount: results.count)
            for number in 0..<results.count where members[number].count > 1 {
                let indexes = members[number].map { manyIndexes[manyIndexes.startIndex + $0] }
                try checkDisjoint(indexes, partner)
            }
        }
    }

    private mutating func checkDisjoint(
        _ indexes: [Int],
        _ partner: Int
    ) throws(EvaluationError) {
        let steps = one[partner].steps
        try stop.count(steps.count)
        var isTaken = [Bool](repeating: false, count: steps.count)
        for index in indexes {
            let isMixed = hasHistograms(many[index], [partner])
            let shared = many[index].steps.clamped(to: steps)
            try stop.count(shared.count * (isMixed ? StopCheck.histogramWeight : 1))
            for step in shared
            where many[index].isPresent(at: step) && isActive[step]
                && one[partner].isPresent(at: step)
                && (!isMixed || areCompatible(many[index], [partner], at: step))
            {
                guard !isTaken[step - steps.lowerBound] else {
                    throw .execution(
                        message: "multiple matches for labels: grouping labels must ensure "
                            + "unique matches"
                    )
                }
                isTaken[step - steps.lowerBound] = true
            }
        }
    }

    private func hasHistograms(_ element: SeriesColumn, _ partners: ArraySlice<Int>) -> Bool {
        hasHistograms(element, element) || partners.contains { one[$0].hasHistograms }
    }

    /// Whether an element of the "many" side and its partner on the "one" side count as a match at a step.
    ///
    /// A pair counts if the operator is defined for the kinds of its two samples, even if a comparison then filters the
    /// pair out.
    private func areCompatible(
        _ element: SeriesColumn,
        _ partners: ArraySlice<Int>,
        at step: Int
    ) -> Bool {
        let partner = partners.lazy.compactMap { one[$0].sample(at: step) }.first
        guard let many = element.sample(at: step), let one = partner ?? oneFill.map({ .float($0) })
        else { return true }
        let (left, right) = manyIsRight ? (one, many) : (many, one)
        let outcome = BinaryOperator.apply(operation, left, right, returnsBool: returnsBool)
        return outcome.value != nil || outcome.notes.isEmpty
    }
}
