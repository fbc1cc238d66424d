internal import MetricsModel

/// Groups the rows of label tables by the labels that a projection keeps, and assigns a number to each group.
struct GroupNumbers: Sendable {
    /// The labels of each group, by group number.
    private(set) var labels: [Labels] = []
    private var numbers: [[UInt8]: UInt32] = [:]
    /// The labels of the current table that the projection keeps.
    private var parts: [LabelTable.KeyPart] = []
    /// The column of each label in ``parts`` except `__name__`, with the index of the value that the previous row had
    /// in that column.
    private var columns: [(column: LabelColumn, index: Int)] = []
    /// The group number of the previous row; nil at the start of a table.
    private var previous: UInt32?
    private var key: [UInt8] = []

    mutating func begin(_ table: LabelTable, _ projection: LabelProjection) {
        parts = table.parts(of: projection)
        columns = parts.compactMap { part in
            if case .column(let number) = part { (table.columns[number], 0) } else { nil }
        }
        previous = nil
    }

    mutating func number(of row: Int, in table: LabelTable) -> UInt32 {
        for number in columns.indices {
            let index = columns[number].column.index(of: row)
            if index != columns[number].index { previous = nil }
            columns[number].index = index
        }
        if let previous { return previous }
        key.removeAll(keepingCapacity: true)
        table.append(row, parts, to: &key)
        let number = numbers[key] ?? UInt32(labels.count)
        if number == labels.count {
            numbers[key] = number
            labels.append(Labels(unchecked: key))
        }
        previous = number
        return number
    }
}
