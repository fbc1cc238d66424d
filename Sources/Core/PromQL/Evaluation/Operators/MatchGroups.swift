internal import MetricsModel

/// Divides the elements of two instant vectors into groups of elements that match.
struct MatchGroups {
    /// The elements of both operands that have the same values for the labels that vector matching compares.
    struct Group {
        /// The group's number; groups are numbered from 0 in the order of their first elements.
        let number: Int
        /// The indexes of the group's elements in the left operand, ascending.
        let left: ArraySlice<Int>
        let right: ArraySlice<Int>
    }

    private let index: GroupIndex
    private let left: GroupMembers
    private let right: GroupMembers

    init(
        _ matching: VectorMatching,
        _ left: [SeriesColumn],
        _ right: [SeriesColumn],
        _ control: EvaluationControl,
        _ budget: SampleBudget
    ) throws(EvaluationError) {
        let projection = LabelProjection(matching)
        var index = GroupIndex()
        let leftGroups = try index.groups(of: left, projection, control, budget)
        let rightGroups = try index.groups(of: right, projection, control, budget)
        self.left = GroupMembers(leftGroups, groupCount: index.count)
        self.right = GroupMembers(rightGroups, groupCount: index.count)
        self.index = index
    }

    var groups: some Sequence<Group> {
        (0..<index.count).lazy.map { Group(number: $0, left: left[$0], right: right[$0]) }
    }

    /// The labels that all elements of a group have in common.
    func key(_ group: Group) -> Labels { index.labels(group.number) }
}

/// Elements sorted by the number of their group, in a single array.
struct GroupMembers {
    /// Indexes of elements: first those of group 0, ascending, then those of group 1, and so on.
    private var order: [Int]
    /// The start of each group in ``order``; a last entry holds the end of the last group.
    private var bounds: [Int]

    /// - Parameter groups: The group of each element, less than `groupCount`.
    init(_ groups: [Int], groupCount: Int) {
        bounds = [Int](repeating: 0, count: groupCount + 1)
        for group in groups { bounds[group + 1] += 1 }
        for group in 0..<groupCount { bounds[group + 1] += bounds[group] }
        order = [Int](repeating: 0, count: groups.count)
        var next = bounds
        for (element, group) in groups.enumerated() {
            order[next[group]] = element
            next[group] += 1
        }
    }

    /// The elements of a group.
    subscript(group: Int) -> ArraySlice<Int> { order[bounds[group]..<bounds[group + 1]] }
}
