internal import MetricsModel

/// An instant vector whose elements are computed on demand, each for all steps at once.
///
/// An element may turn out to have no value. Several threads compute elements at the same time, each with its own
/// memory. No two elements that have values have the same labels.
protocol ElementStream: AnyObject, Sendable {
    /// The number of elements, including those without values.
    var count: Int { get }

    /// The labels of an element.
    func labels(at index: Int) -> Labels

    /// See ``SeriesSource/place(at:)``.
    func place(at index: Int) -> UInt64

    /// Whether all elements have the same metric name, and also the same `__type__` and `__unit__` labels.
    ///
    /// If so, the elements' labels stay distinct when these three labels are removed.
    var hasOneName: Bool { get }

    /// Returns an object that writes the series key of an element, without the labels that `projection` drops.
    func keys(_ projection: LabelProjection) -> any SeriesKeys

    /// Whether the metric name of an element is removed at the end of the query.
    func dropsName(at index: Int) -> Bool

    /// Returns a version of this stream that may skip computing the values.
    ///
    /// It is meant for callers that only check which steps have a float or a histogram.
    func withoutValues() -> any ElementStream

    /// Computes one element into `memory.column`.
    func compute(_ index: Int, _ memory: EvaluationMemory) throws(EvaluationError)
}

extension ElementStream {
    func withoutValues() -> any ElementStream { self }
}

/// The memory that one thread needs to compute elements.
///
/// The thread reuses this memory for each element.
///
/// The class is not `Sendable`, because only one thread may use it at a time.
final class EvaluationMemory {
    /// The element that was computed last.
    let column: StepColumn
    /// The samples of a series.
    var samples = SampleColumns()
    /// The runs of samples that lie between the entries of ``samples`` but were not read, because summaries describe
    /// them.
    var omitted: [OmittedSamples] = []
    var annotations = Annotations()
    /// See ``QueryStatistics``.
    var samplesProcessed = 0
    var samplesRead = 0
    /// The sample counts for each step; nil if this was not requested.
    var stepCounts: StepCounts?
    /// This thread's runner for a range function, which holds the state of the function's kernel.
    var windows: WindowRunner?
    /// Checks regularly whether the evaluation has to stop.
    var stopCheck: StopCheck
    /// The counter resets of the current series; used when its rate is computed with a cached ``GrowthShape``.
    var resets = ResetCursor()
    /// The source's encoded timestamps for the current series; see ``SeriesSource/readValues(_:into:_:accept:)``.
    var encodedTimes: [UInt8] = []
    /// The number of failed values-only reads that this thread still tolerates before it stops trying such reads.
    ///
    /// A values-only read skips decoding the timestamps of a series. It succeeds only if ``GrowthShapes`` has cached
    /// those timestamps. Otherwise the series must be read again, which wastes time if most series have different
    /// timestamps. Each successful read raises the number by one.
    var remainingWastedReads = 256

    /// Charges the memory of ``samples`` to the query's account.
    let sampleMemory: ReusedMemory
    /// The query's account, for memory that only some elements need.
    let account: MemoryAccount

    init(stepCount: Int, _ control: EvaluationControl) throws(EvaluationError) {
        column = try StepColumn(stepCount: stepCount, memory: control.memory)
        sampleMemory = ReusedMemory(control.memory)
        account = control.memory
        stopCheck = StopCheck(control)
    }
}

/// Elements that are already computed.
final class ListStream: ElementStream {
    let columns: [SeriesColumn]
    /// The hash of each element's labels, ascending; empty if the elements are not sorted by these hashes.
    private let places: [UInt64]

    /// - Parameter grid: If its `step` is not 0, the elements are sorted by the hashes of their labels, so that their
    ///   order at one step does not depend on which elements have values at other steps.
    init(_ columns: [SeriesColumn], _ grid: StepGrid) {
        guard grid.step > 0 else {
            self.columns = columns
            places = []
            return
        }
        let order = columns.indices.map { index in
            (hash: columns[index].labels.key.withUnsafeBufferPointer(HashSlots.hash), index: index)
        }.sorted { $0 < $1 }
        self.columns = order.map { columns[$0.index] }
        places = order.map(\.hash)
    }

    var count: Int { columns.count }

    func labels(at index: Int) -> Labels { columns[index].labels }

    func place(at index: Int) -> UInt64 {
        places.isEmpty ? .place(of: index, in: count) : places[index]
    }

    var hasOneName: Bool {
        guard let first = columns.first?.labels.keeping(.reserved) else { return true }
        return columns.allSatisfy { $0.labels.keeping(.reserved) == first }
    }

    func keys(_ projection: LabelProjection) -> any SeriesKeys {
        ColumnKeys(columns: columns, projection: projection)
    }

    func dropsName(at index: Int) -> Bool { columns[index].dropsName }

    func compute(_ index: Int, _ memory: EvaluationMemory) { memory.column.assign(columns[index]) }
}

/// Writes the series key of a column, without the labels that `projection` drops.
private struct ColumnKeys: SeriesKeys {
    let columns: [SeriesColumn]
    let projection: LabelProjection

    func append(_ index: Int, to key: inout [UInt8]) {
        columns[index].labels.key.withUnsafeBufferPointer { projection.project($0, into: &key) }
    }
}
