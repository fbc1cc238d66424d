internal import MetricsModel
internal import PromQL

/// Counts series, labels and label values.
///
/// A series counts once, however many ingesters and blocks hold it.
struct CardinalityTally {
    private let maximumSeries: Int
    private let memory: MemoryAccount
    private var known: Set<Fingerprint> = []
    private var nameNumbers: [[UInt8]: Int] = [:]
    /// Label names with the counts of their values, in the order in which they were found.
    private(set) var names: [CountedName] = []
    /// Bytes in use that are not charged to the memory account yet.
    private var uncharged = 0

    /// The average bytes that one series takes in the set of counted series, including unused capacity.
    private static let seriesSize = 40
    /// The bytes that a label value takes in addition to its text, which cover the array that holds the text, a
    /// dictionary entry and a count.
    private static let valueSize = 96
    private static let chargeSize = 1 << 20

    /// - Parameters:
    ///   - maximumSeries: The maximum number of series; more are an error.
    ///   - memory: Accounts for the memory of the tally.
    init(maximumSeries: Int, memory: MemoryAccount) {
        self.maximumSeries = maximumSeries
        self.memory = memory
    }

    var seriesCount: Int { known.count }

    /// Distinct pairs of name and value.
    var labelCount: Int { names.reduce(0) { $0 + $1.values.count } }

    /// Counts the series that are new.
    ///
    /// - Parameters:
    ///   - tenant: The owner of the series, if the answer is for several tenants.
    ///   - onNew: Called with the index of each new series in `columns`.
    /// - Throws: ``QueryError/limit(_:)`` for too many series, `MemoryLimitExceeded` for too much memory.
    mutating func add(
        _ columns: LabelColumns,
        tenant: TenantID? = nil,
        onNew: (Int) throws -> Void = { _ in }
    ) throws {
        var positions = [Position?](repeating: nil, count: columns.labelCount)
        var tenantPosition: Position?
        for series in 0..<columns.seriesCount
        where known.insert(columns.fingerprints[series]).inserted {
            guard known.count <= maximumSeries else { throw tooManySeries }
            uncharged += Self.seriesSize
            for number in columns.labelNumbers[columns.labels(of: series)] {
                let label = Int(number)
                let position = positions[label] ?? find(label, in: columns, renaming: tenant != nil)
                positions[label] = position
                names[position.name].counts[position.value] += 1
            }
            if let tenant {
                let position =
                    tenantPosition ?? find(Array(TenantSet.label.utf8), Array(tenant.name.utf8))
                tenantPosition = position
                names[position.name].counts[position.value] += 1
            }
            if uncharged >= Self.chargeSize {
                try memory.charge(uncharged)
                uncharged = 0
            }
            try onNew(series)
        }
    }

    func label(named name: String) -> CountedName? {
        nameNumbers[Array(name.utf8)].map { names[$0] }
    }

    private var tooManySeries: QueryError {
        .limit(
            "more than \(maximumSeries) series would have to be counted; narrow the range with start and end, "
                + "or the series with a selector"
        )
    }

    private mutating func find(
        _ label: Int,
        in columns: LabelColumns,
        renaming: Bool
    ) -> Position {
        var name = Array(columns.name(of: label))
        if renaming, name.elementsEqual(TenantSet.label.utf8) {
            name = Array(TenantSet.originalLabel.utf8)
        }
        return find(name, Array(columns.value(of: label)))
    }

    private mutating func find(_ name: [UInt8], _ value: [UInt8]) -> Position {
        let number: Int
        if let known = nameNumbers[name] {
            number = known
        } else {
            number = names.count
            nameNumbers[name] = number
            names.append(CountedName(name: name))
            uncharged += Self.valueSize + name.count * 2
        }
        if let known = names[number].numbers[value] { return Position(name: number, value: known) }
        let position = names[number].counts.count
        names[number].numbers[value] = position
        names[number].values.append(value)
        names[number].counts.append(0)
        uncharged += Self.valueSize + value.count
        return Position(name: number, value: position)
    }

    private struct Position {
        let name: Int
        let value: Int
    }
}

/// A label name with the number of series for each of its values.
struct CountedName: Sendable {
    let name: [UInt8]
    fileprivate(set) var values: [[UInt8]] = []
    /// The number of series for each value.
    fileprivate(set) var counts: [Int] = []
    fileprivate var numbers: [[UInt8]: Int] = [:]

    fileprivate init(name: [UInt8]) { self.name = name }

    var text: String { String(decoding: name, as: UTF8.self) }

    /// Series that have the label.
    var seriesCount: Int { counts.reduce(0, +) }

    /// The total size in bytes of the values, counting a value once for each series that has it.
    var size: Int { zip(values, counts).reduce(0) { $0 + $1.0.count * $1.1 } }

    /// The values with most series.
    func ranking(limit: Int) -> CountRanking {
        var selection = RankingSelection(limit: limit)
        for (value, count) in zip(values, counts) { selection.add(count) { value } }
        return selection.finish()
    }
}
