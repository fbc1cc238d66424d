internal import MetricsModel

/// Divides the elements of an instant vector into the groups of an aggregation.
struct AggregationGroups {
    struct Group {
        let labels: Labels
        /// Whether the metric name in the group's labels is removed at the end of the query.
        var dropsName: Bool
        /// Indexes of the group's elements, ascending.
        let members: ArraySlice<Int>
        /// The smallest range of steps that contains the values of all elements in the group.
        var steps: Range<Int>
    }

    /// The groups, in order of their first element.
    let groups: [Group]

    init(
        _ columns: [SeriesColumn],
        _ projection: LabelProjection,
        _ control: EvaluationControl,
        _ budget: SampleBudget
    ) throws(EvaluationError) {
        var index = GroupIndex()
        let numbers = try index.groups(of: columns, projection, control, budget)
        let members = GroupMembers(numbers, groupCount: index.count)
        groups = (0..<index.count).map { number in
            let members = members[number]
            let first = columns[members[members.startIndex]]
            var group = Group(
                labels: index.labels(number),
                dropsName: first.dropsName,
                members: members,
                steps: first.steps
            )
            for member in members.dropFirst() { group.extend(with: columns[member]) }
            return group
        }
    }
}

extension AggregationGroups.Group {
    fileprivate mutating func extend(with column: SeriesColumn) {
        dropsName = dropsName || column.dropsName
        steps =
            min(
                steps.lowerBound,
                column.steps.lowerBound
            )..<max(steps.upperBound, column.steps.upperBound)
    }
}
