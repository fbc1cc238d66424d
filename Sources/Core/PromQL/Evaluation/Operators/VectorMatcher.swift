internal import MetricsModel

/// Arithmetic and comparisons between two instant vectors.
///
/// The "many" side is the right operand with `group_right`, and otherwise the left operand. The other operand is the
/// "one" side. At any step, no two elements of the "one" side may have the same values for the matching labels.
struct VectorMatcher {
    let operation: BinaryOperator
    let returnsBool: Bool
    let matching: VectorMatching
    /// Whether metric names are removed only at the end of the query.
    let delaysNameRemoval: Bool
    let many: [SeriesColumn]
    let one: [SeriesColumn]
    let groups: MatchGroups
    /// Called when a pair of elements causes an annotation; receives the annotation, the step, and the labels of the
    /// element on the "many" side.
    private let note: (Annotation, Int, Labels) -> Void
    /// For each step, whether both sides can supply a value: each side must have an element at that step, or a fill
    /// value.
    let isActive: [Bool]
    let matchLabels: MatchLabels
    /// Whether the operator removes the metric name from its results.
    private let dropsName: Bool
    /// An index of the results' labels, used to detect results with equal labels.
    ///
    /// The memory is used again for each group.
    var results = GroupIndex()
    /// Charges for the memory of the result labels, which may include long labels of the "one" side.
    let resultMemory: ReusedMemory
    /// Charges for the buckets of the result that is being built.
    private let listMemory: ReusedMemory
    /// Counts the work on pairs of elements, whose number can be the product of the sizes of both sides.
    var stop: StopCheck

    init(
        operation: BinaryOperator,
        returnsBool: Bool,
        matching: VectorMatching,
        delaysNameRemoval: Bool,
        many: [SeriesColumn],
        one: [SeriesColumn],
        groups: MatchGroups,
        control: EvaluationControl,
        note: @escaping (Annotation, Int, Labels) -> Void,
        isActive: [Bool]
    ) {
        self.operation = operation
        self.returnsBool = returnsBool
        self.matching = matching
        self.delaysNameRemoval = delaysNameRemoval
        self.many = many
        self.one = one
        self.groups = groups
        self.note = note
        self.isActive = isActive
        dropsName = returnsBool || !(operation.isComparison || operation.isTrim)
        resultMemory = ReusedMemory(control.memory)
        listMemory = ReusedMemory(control.memory)
        stop = StopCheck(control)
        matchLabels = MatchLabels(matching, dropsReserved: dropsName && !delaysNameRemoval)
    }

    var manyIsRight: Bool { matching.cardinality == .oneToMany }

    /// The fill value for a missing element of the "many" side.
    ///
    /// It always comes from `fill_left`, even with `group_right`, where the "many" side is the right operand.
    var manyFill: Double? { matching.fillLeft }
    var oneFill: Double? { matching.fillRight }

    /// Computes the results of one group.
    ///
    /// - Parameter emit: Called with each result and the index of the "many" element that produced it. If a fill value
    ///   replaced that element, the index is `many.count` plus the index of the "one" element. Results with equal
    ///   labels are not merged yet.
    mutating func match(
        _ group: MatchGroups.Group,
        _ emit: (SeriesColumn, _ position: Int) throws(EvaluationError) -> Void
    ) throws(EvaluationError) {
        let manyIndexes = manyIsRight ? group.right : group.left
        let oneIndexes = manyIsRight ? group.left : group.right
        try checkOneSide(oneIndexes, group)
        if manyIndexes.count > 1 { try checkManySide(manyIndexes, oneIndexes) }
        let onePresence = oneFill.map { _ in StepPresence(oneIndexes.map { one[$0] }) }
        for index in manyIndexes {
            let element = many[index]
            for partner in oneIndexes {
                try stop.count(1 + element.steps.clamped(to: one[partner].steps).count)
                if let column = try joined(element, one[partner]) {
                    try emit(marked(column), index)
                }
            }
            guard let oneFill, let onePresence else { continue }
            if let column = try filled(element, oneFill, onePresence, groups.key(group)) {
                try emit(marked(column), index)
            }
        }
        guard let manyFill, !oneIndexes.isEmpty else { return }
        let presence = StepPresence(manyIndexes.map { many[$0] })
        let key = groups.key(group)
        for partner in oneIndexes {
            if let column = try filled(manyFill, one[partner], presence, key) {
                try emit(marked(column), many.count + partner)
            }
        }
    }

    /// Applies the operator to an element of the "many" side and its partner on the "one" side.
    private mutating func joined(
        _ element: SeriesColumn,
        _ other: SeriesColumn
    ) throws(EvaluationError) -> SeriesColumn? {
        let builder =
            hasHistograms(element, other)
            ? try build(mixed: element.steps.clamped(to: other.steps), of: element.labels) { step in
                (element.sample(at: step), other.sample(at: step))
            }
            : build(floats: element, other)
        return builder.column(matchLabels.labels(element.labels, other.labels), element)
    }

    /// Applies the operator to an element of the "many" side and the fill value, at the steps at which the element has
    /// no partner.
    private mutating func filled(
        _ element: SeriesColumn,
        _ fill: Double,
        _ presence: StepPresence,
        _ key: Labels
    ) throws(EvaluationError) -> SeriesColumn? {
        let builder =
            hasHistograms(element, element)
            ? try build(mixed: element.steps, of: element.labels) { step in
                (element.sample(at: step), presence[step] ? nil : .float(fill))
            }
            : build(element.steps) { step in
                (element.value(at: step), presence[step] ? .absent : fill)
            }
        return builder.column(matchLabels.labels(element.labels, key), element)
    }

    /// Applies the operator to the fill value and an element of the "one" side, at the steps at which the element has
    /// no partner.
    private mutating func filled(
        _ fill: Double,
        _ other: SeriesColumn,
        _ presence: StepPresence,
        _ key: Labels
    ) throws(EvaluationError) -> SeriesColumn? {
        let builder =
            hasHistograms(other, other)
            ? try build(mixed: other.steps, of: key) { step in
                (presence[step] ? nil : .float(fill), other.sample(at: step))
            }
            : build(other.steps) { step in
                (presence[step] ? .absent : fill, other.value(at: step))
            }
        return builder.column(matchLabels.labels(key, other.labels), dropsName: false)
    }

    /// Applies the operator at the steps at which both operands have a float.
    private func build(floats element: SeriesColumn, _ other: SeriesColumn) -> ColumnBuilder {
        let steps = element.steps.clamped(to: other.steps)
        let elementStart = steps.lowerBound - element.firstStep
        let otherStart = steps.lowerBound - other.firstStep
        guard !steps.isEmpty else { return ColumnBuilder() }
        let values = [Double](unsafeUninitializedCapacity: steps.count) { target, count in
            element.values.withUnsafeBufferPointer { many in
                other.values.withUnsafeBufferPointer { one in
                    let many = UnsafeBufferPointer(rebasing: many[elementStart...])
                    let one = UnsafeBufferPointer(rebasing: one[otherStart...])
                    apply(
                        manyIsRight ? one : many,
                        manyIsRight ? many : one,
                        to: target,
                        steps.count
                    )
                }
            }
            count = steps.count
        }
        return ColumnBuilder(floats: values, from: steps.lowerBound)
    }

    /// Applies the operator to many pairs of floats.
    ///
    /// The switch over the operator is outside the loop, so that it runs only once.
    private func apply(
        _ left: UnsafeBufferPointer<Double>,
        _ right: UnsafeBufferPointer<Double>,
        to target: UnsafeMutableBufferPointer<Double>,
        _ count: Int
    ) {
        @inline(__always)
        func each(_ body: (Double, Double) -> Double) {
            for index in 0..<count {
                let (left, right) = (left[index], right[index])
                let isPresent = !left.isAbsent && !right.isAbsent
                target[index] = isPresent ? body(left, right) : .absent
            }
        }
        switch operation {
        case .add: each { $0 + $1 }
        case .subtract: each { $0 - $1 }
        case .multiply: each { $0 * $1 }
        case .divide: each { $0 / $1 }
        default:
            each { left, right in
                operation.element(left, right, returnsBool: returnsBool, kept: left)
            }
        }
    }

    /// Applies the operator at the steps at which both operands have a value.
    private func build(
        _ steps: Range<Int>,
        _ values: (_ step: Int) -> (many: Double, one: Double)
    ) -> ColumnBuilder {
        var builder = ColumnBuilder()
        for step in steps where isActive[step] {
            let (many, one) = values(step)
            guard !many.isAbsent, !one.isAbsent else { continue }
            let (left, right) = manyIsRight ? (one, many) : (many, one)
            builder.append(
                operation.element(left, right, returnsBool: returnsBool, kept: left),
                at: step
            )
        }
        return builder
    }

    /// Whether the code for histograms is needed, because an operand has histograms or the operator is defined only for
    /// histograms.
    func hasHistograms(_ left: SeriesColumn, _ right: SeriesColumn) -> Bool {
        operation.isTrim || left.hasHistograms || right.hasHistograms
    }

    /// Applies the operator at the steps at which both operands have a float or a histogram.
    private mutating func build(
        mixed steps: Range<Int>,
        of element: Labels,
        _ values: (_ step: Int) -> (many: SampleValue?, one: SampleValue?)
    ) throws(EvaluationError) -> ColumnBuilder {
        var (builder, listSize) = (ColumnBuilder(), 0)
        for step in steps where isActive[step] {
            guard case (let many?, let one?) = values(step) else { continue }
            try stop.count(many)
            try stop.count(one)
            let (left, right) = manyIsRight ? (one, many) : (many, one)
            let outcome = BinaryOperator.apply(operation, left, right, returnsBool: returnsBool)
            if let annotation = operation.annotation(outcome.notes, left, right) {
                note(annotation, step, element)
            }
            guard let value = outcome.value else { continue }
            if case .histogram(let histogram) = value {
                // An operand can share the buckets of one histogram among many steps, but arithmetic allocates new
                // buckets at each step. The results can thus need far more memory than the operands, so charge for it.
                listSize += histogram.listSize(after: builder.histograms.last ?? nil)
                try listMemory.cover(listSize)
            }
            builder.append(value, at: step)
        }
        return builder
    }

    private func marked(_ column: SeriesColumn) -> SeriesColumn {
        guard dropsName, delaysNameRemoval else { return column }
        var column = column
        column.dropsName = true
        return column
    }
}

extension ColumnBuilder {
    /// Builds the column of a result, which takes its `dropsName` flag from `element`.
    fileprivate func column(
        _ labels: @autoclosure () -> Labels,
        _ element: SeriesColumn
    ) -> SeriesColumn? {
        column(labels(), dropsName: element.dropsName)
    }
}
