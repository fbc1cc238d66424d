internal import MetricsModel

extension Evaluation {
    /// `count_values`: one element for each group and distinct value.
    func countValues(
        _ node: Aggregation,
        _ grid: StepGrid
    ) throws(EvaluationError) -> [SeriesColumn] {
        guard let parameter = node.parameter else {
            preconditionFailure("count_values without a label")
        }
        guard let label = validLabelName(parameter) else {
            throw .execution(
                message: "invalid label name \(QuotedText.quote(bytes: literalBytes(parameter)))"
            )
        }
        let columns = try vector(node.expression, grid)
        let grouping = node.isWithout ? node.grouping : node.grouping + [label]
        let projection = LabelProjection(grouping: grouping, isWithout: node.isWithout)
        var counts = ValueCounts(label: label, projection: projection, budget: budget)
        var stop = StopCheck(control)
        for column in columns {
            try control.check()
            try budget.charge(column)
            counts.begin(column.labels)
            for (step, histogram) in zip(column.steps, column.histograms) {
                guard let histogram else { continue }
                try stop.count(StopCheck.histogramWeight * histogram.budget)
                try counts.add(histogram.text, at: step)
            }
            for (step, value) in zip(column.steps, column.values) where !value.isAbsent {
                try stop.count(1)
                try counts.add(value, at: step)
            }
        }
        return try counts.columns(control)
    }
}

/// Counts the occurrences of each value for each group and step.
private struct ValueCounts {
    /// The name of the label that holds the counted value.
    private var label: String
    private let projection: LabelProjection
    private let budget: SampleBudget
    /// Whether the result keeps the label that holds the counted value.
    ///
    /// The label is removed if the `without` clause names it.
    private let keepsLabel: Bool
    private var index = GroupIndex()
    /// The group number of each occurrence of a value; `steps` holds the step of each occurrence.
    private var groups: [Int] = []
    private var steps: [Int32] = []
    /// The key of the current element's group, before the label that holds the counted value is set.
    private var base: [UInt8] = []
    private var key: [UInt8] = []
    /// The group number for each value that the current element has had so far, keyed by the value's bit pattern.
    ///
    /// `newest` caches the latest lookup.
    private var known: [UInt64: Int] = [:]
    private var newest: (bits: UInt64, group: Int)?

    init(label: String, projection: LabelProjection, budget: SampleBudget) {
        self.budget = budget
        self.label = label
        self.projection = projection
        var name = label
        keepsLabel = name.withUTF8 { projection.remains($0) }
    }

    /// Begins a new element; the following calls of `add` count the values of this element.
    mutating func begin(_ labels: Labels) {
        projection.project(labels, replacing: &base)
        if !known.isEmpty { known.removeAll(keepingCapacity: true) }
        newest = nil
    }

    /// Counts one occurrence of a float value at a step.
    ///
    /// The value is formatted as a label only the first time that it occurs in an element. Later occurrences find their
    /// group in `known`, or in `newest` if the value is the same as the previous one.
    mutating func add(_ value: Double, at step: Int) throws(EvaluationError) {
        let bits = value.bitPattern
        if let newest, newest.bits == bits { return count(newest.group, at: step) }
        let group =
            if let group = known[bits] { group } else { try self.group(FloatText.plain(value)) }
        if let newest { known[newest.bits] = newest.group }
        newest = (bits, group)
        count(group, at: step)
    }

    mutating func add(_ text: String, at step: Int) throws(EvaluationError) {
        count(try group(text), at: step)
    }

    private mutating func count(_ group: Int, at step: Int) {
        groups.append(group)
        steps.append(Int32(truncatingIfNeeded: step))
    }

    private mutating func group(_ text: String) throws(EvaluationError) -> Int {
        guard keepsLabel else { return index.group(base) }
        var text = text
        key.removeAll(keepingCapacity: true)
        label.withUTF8 { label in
            text.withUTF8 { text in
                base.withUnsafeBufferPointer {
                    SeriesKey.copy($0, setting: label, to: text, behind: &key)
                }
            }
        }
        let count = index.count
        let group = index.group(key)
        // Charge the budget for a new group's labels, which are copied into the index and into the result.
        if group == count { try budget.charge(0, extraSize: 3 * key.count + 128) }
        return group
    }

    /// Returns one column for each group, in the order in which the groups first occurred.
    func columns(_ control: EvaluationControl) throws(EvaluationError) -> [SeriesColumn] {
        let members = GroupMembers(groups, groupCount: index.count)
        var stop = StopCheck(control)
        var columns: [SeriesColumn] = []
        for group in 0..<index.count {
            var builder = ColumnBuilder()
            try stop.count(members[group].count + 1)
            let sorted = members[group].map { steps[$0] }.sorted()
            try budget.charge(0, extraSize: 8 * Int((sorted.last ?? 0) - (sorted.first ?? 0)))
            var index = 0
            while index < sorted.count {
                var end = index
                while end < sorted.count, sorted[end] == sorted[index] { end += 1 }
                builder.append(Double(end - index), at: Int(sorted[index]))
                index = end
            }
            if let column = builder.column(self.index.labels(group), dropsName: false) {
                columns.append(column)
            }
        }
        return columns
    }
}
