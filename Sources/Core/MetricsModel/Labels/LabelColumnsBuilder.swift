/// Collects series in ``LabelColumns`` of limited size; see ``LabelColumns/isFull``.
///
/// Each label is first compared with the previous series' label at the same position. It is looked up among all
/// distinct labels only if the two differ.
public struct LabelColumnsBuilder: Sendable {
    private var columns = LabelColumns()
    private var numbers: [[UInt8]: UInt32] = [:]
    private var finished: [LabelColumns] = []
    /// The label indexes of the previous series; `current` holds those of the series that is being added.
    private var previous: [UInt32] = []
    private var current: [UInt32] = []
    /// A scratch buffer in which the name and value of a label are joined to form a key of `numbers`.
    private var pair: [UInt8] = []

    public init() {}

    /// Adds a series.
    ///
    /// - Parameter key: A canonical key.
    public mutating func add(_ fingerprint: Fingerprint, key: [UInt8]) {
        if columns.isFull { close() }
        current.removeAll(keepingCapacity: true)
        key.withUnsafeBufferPointer { key in
            var cursor = LabelCursor(key)
            while let (name, value) = cursor.next() { current.append(number(name, value)) }
        }
        columns.addSeries(fingerprint, current)
        swap(&previous, &current)
    }

    /// The complete columns; empty if no series was added.
    public consuming func finish() -> [LabelColumns] {
        close()
        return finished
    }

    private mutating func close() {
        guard columns.seriesCount > 0 else { return }
        finished.append(columns)
        columns = LabelColumns()
        numbers.removeAll(keepingCapacity: true)
        previous.removeAll(keepingCapacity: true)
    }

    private mutating func number(
        _ name: UnsafeBufferPointer<UInt8>,
        _ value: UnsafeBufferPointer<UInt8>
    ) -> UInt32 {
        if current.count < previous.count {
            let known = previous[current.count]
            if columns.value(of: Int(known)).elementsEqual(value),
                columns.name(of: Int(known)).elementsEqual(name)
            {
                return known
            }
        }
        pair.removeAll(keepingCapacity: true)
        // The name's length is part of the key, because ("ab", "c") and ("a", "bc") have the same concatenated bytes.
        withUnsafeBytes(of: UInt32(name.count)) { pair.append(contentsOf: $0) }
        pair.append(contentsOf: name)
        pair.append(contentsOf: value)
        if let known = numbers[pair] { return known }
        let number = columns.addLabel(name: name, value: value)
        numbers[pair] = number
        return number
    }
}
