public import MetricsModel

/// Collects the labels of a head's series in columns, so that the series can be counted by label.
///
/// The result is split into pieces, which are ``LabelColumns`` of limited size. Each piece stores each distinct label
/// once. Labels are recognised by their numbers in the head, so no strings are compared.
public struct SeriesTally: Sendable {
    /// The pieces that are complete.
    private var pieces: [LabelColumns] = []
    private var piecesSize = 0
    private var columns = LabelColumns()
    /// For each label pair of the head, its number in the current piece plus one; 0 if the piece lacks the pair.
    private var numbers: [UInt32] = []
    /// The head's numbers of the label pairs that the current piece contains.
    private var pairs: [UInt32] = []
    /// The labels of the series that is being added, given as their numbers in the current piece.
    private var current: [UInt32] = []
    /// The number of chunks of the added series that overlap the time range of the search.
    public private(set) var chunkCount = 0
    /// The time range from the earliest timestamp of the counted chunks to one past the latest; empty if no chunk was
    /// counted.
    public private(set) var range = TimeRange(start: 0, end: 0)

    public init() {}

    /// The approximate number of bytes in memory.
    package var size: Int { piecesSize + columns.size + 4 * numbers.count }

    /// The series in pieces of limited size; empty if there are no series.
    public consuming func finish() -> [LabelColumns] {
        close()
        return pieces
    }

    /// Begins the next series; `pairCount` is the number of label pairs in the head.
    fileprivate mutating func begin(pairCount: Int) {
        if columns.isFull { close() }
        if numbers.count < pairCount {
            numbers += repeatElement(0, count: pairCount - numbers.count)
        }
        current.removeAll(keepingCapacity: true)
    }

    /// Adds a label to the current series if the current piece already contains that label, and returns whether the
    /// label was added.
    @inline(__always)
    fileprivate mutating func addKnown(_ pair: UInt32) -> Bool {
        let number = numbers[Int(pair)]
        guard number > 0 else { return false }
        current.append(number - 1)
        return true
    }

    /// Adds a label to the series and to the current piece, which must not contain that label yet.
    fileprivate mutating func add(
        _ pair: UInt32,
        name: UnsafeBufferPointer<UInt8>,
        value: UnsafeBufferPointer<UInt8>
    ) {
        let number = columns.addLabel(name: name, value: value)
        numbers[Int(pair)] = number + 1
        pairs.append(pair)
        current.append(number)
    }

    fileprivate mutating func end(_ fingerprint: Fingerprint) {
        columns.addSeries(fingerprint, current)
    }

    /// Counts a chunk of a series that was added.
    fileprivate mutating func addChunk(minTime: Int64, maxTime: Int64) {
        chunkCount += 1
        let end = maxTime == .max ? .max : maxTime + 1
        range = range.union(TimeRange(start: minTime, end: end))
    }

    private mutating func close() {
        guard columns.seriesCount > 0 else { return }
        pieces.append(columns)
        piecesSize += columns.size
        columns = LabelColumns()
        for pair in pairs { numbers[Int(pair)] = 0 }
        pairs.removeAll(keepingCapacity: true)
    }
}

extension Head {
    /// Continues a search, and adds to `tally` the matching series that have samples in the search's range.
    ///
    /// - Parameter limit: How many candidates to look at.
    public func count(_ search: inout SeriesSearch, into tally: inout SeriesTally, limit: Int) {
        let range = search.range
        visit(&search, limit: limit) { serial, number in
            guard hasSamples(number, in: range) else { return }
            labelIndex.add(serial, records[number].pointee.fingerprint, to: &tally)
            visitChunks(of: number, in: range) { tally.addChunk(minTime: $0, maxTime: $1) }
        }
    }
}

extension LabelIndex {
    fileprivate func add(
        _ serial: UInt32,
        _ fingerprint: Fingerprint,
        to tally: inout SeriesTally
    ) {
        tally.begin(pairCount: pairs.pairs.count)
        visitPairs(of: serial) { pair in
            if tally.addKnown(pair) { return }
            let label = pairs.pairs[Int(pair)]
            symbols.withBytes(of: pairs.names[Int(label.name)].symbol) { name in
                symbols.withBytes(of: label.value) { value in
                    tally.add(pair, name: name, value: value)
                }
            }
        }
        tally.end(fingerprint)
    }
}
