internal import MetricsModel

/// The groups of an aggregation with their accumulated values.
struct GroupedFold<Fold: GroupFold>: Sendable {
    private let stepCount: Int
    private let histogramUse: HistogramUse
    private var index = GroupIndex()
    /// For each group, whether its metric name is removed at the end of the query.
    private var dropsName: [Bool] = []
    private var fold = Fold()
    private var histograms = HistogramFold()

    init(stepCount: Int, _ histogramUse: HistogramUse) {
        self.stepCount = stepCount
        self.histogramUse = histogramUse
    }

    var groupCount: Int { index.count }

    /// The bytes needed for the groups' labels, which exist three times: in the index, in a copy while the index grows,
    /// and in the result.
    var labelSize: Int { 3 * index.keySize }

    /// The approximate number of bytes of the accumulated histograms.
    var histogramSize: Int { histograms.size }

    /// Removes all groups but keeps the memory.
    mutating func removeAll() {
        index.removeAll()
        dropsName.removeAll(keepingCapacity: true)
        fold.removeAll()
        histograms = HistogramFold()
    }

    /// Adds the floats of an element to a group; the slots of a new group are allocated here.
    ///
    /// - Parameter group: The result of ``number(of:)``.
    mutating func add(_ element: StepColumn, to group: Int, dropsName: Bool) {
        addSlots(ifNew: group)
        self.dropsName[group] = self.dropsName[group] || dropsName
        fold.fold(element.floats, at: group * stepCount + element.span.lowerBound)
    }

    /// Adds a histogram of the element whose floats were added last.
    mutating func add(_ histogram: Histogram, at step: Int, to group: Int) {
        histograms.add(histogram, at: group * stepCount + step, histogramUse)
    }

    /// Merges the groups of `other`, which has accumulated different elements of the same aggregation, into this fold.
    mutating func merge(_ other: GroupedFold) {
        for otherGroup in 0..<other.groupCount {
            let group = other.index.withKey(otherGroup) { index.group($0) }
            addSlots(ifNew: group)
            dropsName[group] = dropsName[group] || other.dropsName[otherGroup]
            fold.merge(
                other.fold,
                from: otherGroup * stepCount,
                count: stepCount,
                at: group * stepCount
            )
            histograms.merge(
                other.histograms,
                from: otherGroup * stepCount,
                count: stepCount,
                at: group * stepCount
            )
        }
    }

    func write(to writer: inout PartWriter) {
        writer.value((0..<groupCount).map(index.labels))
        writer.value(dropsName)
        fold.write(to: &writer)
        writer.value(histograms)
    }

    /// Reads the groups that another querier has written.
    ///
    /// - Precondition: There are no groups.
    mutating func read(from reader: inout PartReader) throws(PartError) {
        for labels in try reader.value() as [Labels] { _ = index.group(labels.key) }
        dropsName = try reader.value()
        guard dropsName.count == groupCount else { throw .invalid("count") }
        try fold.read(slots: groupCount * stepCount, from: &reader)
        histograms = try reader.value()
    }

    /// The number of the group with a key; its slots begin at this number times the number of steps.
    mutating func number(of key: [UInt8]) -> Int { index.group(key) }

    private mutating func addSlots(ifNew group: Int) {
        guard group == dropsName.count else { return }
        dropsName.append(false)
        fold.grow(by: stepCount)
    }

    /// One column for each group that has a value.
    ///
    /// - Parameters:
    ///   - disputes: Gets an entry for each slot whose annotations depend on the label order of the group's elements;
    ///     see ``GroupDispute``.
    ///   - place: The position in the query that annotations point to.
    ///   - finish: Computes the final result from the accumulated value, such as its square root.
    func columns(
        _ annotations: inout Annotations,
        _ disputes: inout [Int: GroupDispute],
        at place: SourceRange,
        _ finish: (Double) -> Double
    ) -> [SeriesColumn] {
        (0..<groupCount).compactMap { group in
            var builder = ColumnBuilder()
            for step in 0..<stepCount {
                let slot = group * stepCount + step
                let float = fold.result(slot)
                let value = histograms.result(
                    slot,
                    float,
                    histogramUse,
                    &annotations,
                    &disputes,
                    at: place
                )
                switch value {
                case .float(let value)?: builder.append(finish(value), at: step)
                case .histogram(let histogram)?: builder.append(histogram, at: step)
                case nil: break
                }
            }
            return builder.column(index.labels(group), dropsName: dropsName[group])
        }
    }
}
