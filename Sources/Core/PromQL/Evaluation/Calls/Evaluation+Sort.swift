internal import MetricsModel

extension Evaluation {
    func sort(_ call: Call, _ grid: StepGrid) throws(EvaluationError) -> [SeriesColumn] {
        try sortedByValue(call, grid) { $0 < $1 }
    }

    func sortDesc(_ call: Call, _ grid: StepGrid) throws(EvaluationError) -> [SeriesColumn] {
        try sortedByValue(call, grid) { $0 > $1 }
    }

    func sortByLabel(_ call: Call, _ grid: StepGrid) throws(EvaluationError) -> [SeriesColumn] {
        try sortedByLabels(call, grid) { $0 }
    }

    func sortByLabelDesc(
        _ call: Call,
        _ grid: StepGrid
    ) throws(EvaluationError) -> [SeriesColumn] {
        try sortedByLabels(call, grid) { $0.reversed() }
    }

    /// Sorts the float elements of the argument and removes histograms.
    private func sortedByValue(
        _ call: Call,
        _ grid: StepGrid,
        _ precedes: (Double, Double) -> Bool
    ) throws(EvaluationError) -> [SeriesColumn] {
        let columns = try vector(call.arguments[0], grid)
        guard sorts(call, grid) else {
            guard columns.contains(where: \.hasHistograms) else { return columns }
            return try control.compactMap(columns) { $0.hasHistograms ? $0.withoutHistograms : $0 }
        }
        return try sorted(columns.filter { !$0.hasHistograms }, precedes)
    }

    private func sortedByLabels(
        _ call: Call,
        _ grid: StepGrid,
        _ direction: ([SeriesColumn]) -> [SeriesColumn]
    ) throws(EvaluationError) -> [SeriesColumn] {
        let columns = try vector(call.arguments[0], grid)
        guard sorts(call, grid) else { return columns }
        return direction(try sorted(columns, by: call.arguments.dropFirst().map { string($0) }))
    }

    /// Returns whether the result has to be sorted, which is the case only in an evaluation at a single time.
    ///
    /// An evaluation over a time range gets a warning instead.
    private func sorts(_ call: Call, _ grid: StepGrid) -> Bool {
        if grid.isRange { annotations.add(Annotation(.sortInRangeQuery), at: call.sourceRange) }
        return !grid.isRange
    }

    /// Sorts by the single value of each element, NaN last.
    ///
    /// Equal elements keep their order.
    private func sorted(
        _ columns: [SeriesColumn],
        _ precedes: (Double, Double) -> Bool
    ) throws(EvaluationError) -> [SeriesColumn] {
        try control.sorted(columns) { left, right in
            let (first, second) = (left.values[0], right.values[0])
            if precedes(first, second) { return true }
            if precedes(second, first) { return false }
            return !first.isNaN && second.isNaN
        }
    }

    /// Sorts by the values of some labels in natural order, then by all labels.
    private func sorted(
        _ columns: [SeriesColumn],
        by names: [String]
    ) throws(EvaluationError) -> [SeriesColumn] {
        var ranks: [ByteString: Int] = [:]
        for (rank, name) in names.enumerated().reversed() { ranks[ByteString(name)] = rank }
        // A label's rank is its position in `names`. An element's sort key has entries only for the labels that the
        // element has, so that a long list of `names` does not make every key long.
        let keyed = try control.compactMap(columns) { column in
            var key: [(rank: Int, value: String)] = []
            for (name, value) in column.labels.pairs {
                if let rank = ranks[ByteString(name)] { key.append((rank, value)) }
            }
            return (column, key.sorted { $0.rank < $1.rank })
        }
        return try control.sorted(keyed) { left, right in
            for (first, second) in zip(left.1, right.1) {
                // If the ranks differ, the element with the higher rank lacks the label with the lower rank. An element
                // that lacks a label comes before the elements that have it.
                guard first.rank == second.rank else { return first.rank > second.rank }
                guard first.value.hasSameBytes(as: second.value) else {
                    return NaturalOrder.precedes(first.value, second.value)
                }
            }
            guard left.1.count == right.1.count else { return left.1.count < right.1.count }
            return left.0.labels < right.0.labels
        }.map(\.0)
    }
}

extension SeriesColumn {
    /// The column with only its floats; nil if there are none.
    fileprivate var withoutHistograms: SeriesColumn? {
        ColumnBuilder(floats: values, from: firstStep).column(labels, dropsName: dropsName)
    }
}

/// Compares strings so that runs of digits count as numbers: `a9` comes before `a10`.
enum NaturalOrder {
    static func precedes(_ left: String, _ right: String) -> Bool {
        var left = Substring(left).utf8
        var right = Substring(right).utf8
        while let first = left.first, let second = right.first {
            if isDigit(first), isDigit(second) {
                let firstNumber = takeDigits(&left)
                let secondNumber = takeDigits(&right)
                let one = firstNumber.drop { $0 == UInt8(ascii: "0") }
                let other = secondNumber.drop { $0 == UInt8(ascii: "0") }
                if one.count != other.count { return one.count < other.count }
                if !one.elementsEqual(other) { return one.lexicographicallyPrecedes(other) }
                // If the numbers are equal, the one with fewer leading zeros comes first.
                if firstNumber.count != secondNumber.count {
                    return firstNumber.count < secondNumber.count
                }
            } else {
                if first != second { return first < second }
                left.removeFirst()
                right.removeFirst()
            }
        }
        return left.isEmpty && !right.isEmpty
    }

    private static func isDigit(_ byte: UInt8) -> Bool {
        byte >= UInt8(ascii: "0") && byte <= UInt8(ascii: "9")
    }

    private static func takeDigits(_ text: inout Substring.UTF8View) -> Substring.UTF8View {
        let digits = text.prefix(while: isDigit)
        text = text.dropFirst(digits.count)
        return digits
    }
}
