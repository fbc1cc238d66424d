/// Builds the series keys of a table's rows by updating the key of the previous row.
///
/// Rows are sorted by their labels, so neighbouring rows differ in only a few labels.
struct RowKeys {
    let table: LabelTable
    /// For each label in `key`, the dictionary index of its current value and its encoded size in bytes.
    private var labels: [(part: LabelTable.KeyPart, index: Int, size: Int)]
    private var key: [UInt8] = []
    private var label: [UInt8] = []

    init(of table: LabelTable) {
        self.table = table
        labels = table.parts.map { ($0, 0, 0) }
    }

    mutating func withKey<Value>(of row: Int, _ body: (UnsafeRawBufferPointer) -> Value) -> Value {
        var start = 0
        table.columns.withUnsafeBufferPointer { columns in
            for number in labels.indices {
                let (part, previous, size) = labels[number]
                let index =
                    if case .column(let column) = part { columns[column].index(of: row) } else { 1 }
                if index != previous {
                    label.removeAll(keepingCapacity: true)
                    table.append(row, part, to: &label)
                    key.replaceSubrange(start..<start + size, with: label)
                    labels[number] = (part, index, label.count)
                }
                start += labels[number].size
            }
        }
        return key.withUnsafeBytes(body)
    }
}
