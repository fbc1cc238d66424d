internal import MetricsModel

extension Evaluation {
    /// Arithmetic or a comparison between two instant vectors.
    func matched(
        _ node: BinaryOperation,
        _ matching: VectorMatching,
        _ left: [SeriesColumn],
        _ right: [SeriesColumn],
        _ grid: StepGrid
    ) throws(EvaluationError) -> [SeriesColumn] {
        let isSwapped = matching.cardinality == .oneToMany
        let many = isSwapped ? right : left
        let one = isSwapped ? left : right
        guard !many.isEmpty || matching.fillLeft != nil, !one.isEmpty || matching.fillRight != nil
        else { return [] }
        let manyPresence = StepPresence(many)
        let onePresence = StepPresence(one)
        let groups = try MatchGroups(matching, left, right, control, budget)
        var remarks = PairRemarks()
        var matcher = VectorMatcher(
            operation: node.operation,
            returnsBool: node.returnsBool,
            matching: matching,
            delaysNameRemoval: delaysNameRemoval,
            many: many,
            one: one,
            groups: groups,
            control: control,
            note: { annotation, step, element in remarks.add(annotation, at: step, of: element) },
            isActive: (0..<grid.count).map { step in
                (manyPresence[step] || matching.fillLeft != nil)
                    && (onePresence[step] || matching.fillRight != nil)
            }
        )
        var result: [SeriesColumn] = []
        result.reserveCapacity(many.count)
        let isOrdered = keepsOrder(node, grid)
        var positions: [Int] = []
        for group in groups.groups {
            try control.check()
            try matcher.match(group) { column, position throws(EvaluationError) in
                try budget.charge(column)
                result.append(column)
                if isOrdered { positions.append(position) }
            }
        }
        if isOrdered {
            result = try control.sorted(Array(zip(positions, result))) { $0.0 < $1.0 }.map(\.1)
        }
        for annotation in remarks.annotations { annotations.add(annotation, at: node.sourceRange) }
        return try merged(result)
    }
}

/// Collects the annotations that arise from applying an operator to matched pairs of elements.
///
/// As in Prometheus, each step keeps only one annotation. If several pairs cause one, the pair whose "many" side sorts
/// last by labels wins.
private struct PairRemarks {
    private var last: [Int: (element: Labels, annotation: Annotation)] = [:]

    mutating func add(_ annotation: Annotation, at step: Int, of element: Labels) {
        if let known = last[step], element < known.element { return }
        last[step] = (element, annotation)
    }

    /// The annotations, in the order of the steps.
    var annotations: [Annotation] { last.sorted { $0.key < $1.key }.map(\.value.annotation) }
}
