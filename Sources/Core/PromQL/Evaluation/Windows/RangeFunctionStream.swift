internal import MetricsModel

/// The series of a range selector or subquery with their windows.
struct RangeInput: Sendable {
    let source: any SeriesSource
    /// Whether all series have the same metric name, and also the same `__type__` and `__unit__` labels.
    let hasOneName: Bool
    /// Whether the samples are those of a selector, and not results of a subquery.
    let isStored: Bool
    /// For each series, whether its metric name is removed at the end of the query; empty if this is false for all
    /// series.
    var namesToDrop: [Bool] = []
    let windows: WindowGrid

    func dropsName(at index: Int) -> Bool { !namesToDrop.isEmpty && namesToDrop[index] }
}

/// The elements of a range function.
final class RangeFunctionStream: ElementStream {
    private let function: RangeFunction
    private let input: RangeInput
    private let namePolicy: NamePolicy
    /// The cache of precomputed window data for series with the same timestamps; nil if it would not help.
    private let shapes: GrowthShapes?
    /// The windows outside of which floats have no effect; nil if every float may matter.
    private let windows: SampleWindows?
    /// The information that the function needs from summaries; nil if the source has no summaries.
    private let summaryFact: SummaryFact?
    private let mayHaveNonCounters: Bool
    private let mayHaveDeltas: Bool

    /// - Parameter memory: The account that is charged for the ``GrowthShapes`` cache.
    init(
        _ function: RangeFunction,
        _ input: RangeInput,
        summarizing fact: SummaryFact?,
        _ namePolicy: NamePolicy,
        memory: MemoryAccount
    ) {
        self.function = function
        self.input = input
        self.namePolicy = namePolicy
        windows = input.windows.withGaps
        summaryFact = input.source.hasSummaries ? fact : nil
        precondition(fact != nil || !input.source.hasSummaries, "the function needs all samples")
        mayHaveNonCounters = function.mayNoteNonCounters(in: input)
        mayHaveDeltas =
            function.computation.addsUpDeltas && input.isStored
            && input.source.hasLabels(in: DeltaWindow.label)
        shapes = GrowthShapes(
            function.computation,
            input.windows,
            seriesCount: input.source.count,
            memory: memory
        )
    }

    var count: Int { input.source.count }

    func labels(at index: Int) -> Labels { namePolicy.labels(input.source.labels(at: index)) }

    func place(at index: Int) -> UInt64 { input.source.place(at: index) }

    var hasOneName: Bool { namePolicy == .drop || input.hasOneName }

    func keys(_ projection: LabelProjection) -> any SeriesKeys {
        input.source.keys(namePolicy.restricted(projection))
    }

    func dropsName(at index: Int) -> Bool {
        namePolicy == .markToDrop || input.dropsName(at: index)
    }

    func compute(_ index: Int, _ memory: EvaluationMemory) throws(EvaluationError) {
        if mayHaveDeltas, input.source.isDeltas(index) { return try addUpDeltas(index, memory) }
        if let processed = try shapes?.compute(index, of: input.source, memory) {
            return try finish(index, processed, memory)
        }
        // If `encodedTimes` is not empty, `run` may cache a ``GrowthShape`` with `encodedTimes` as its key. That key
        // stands for all samples of the series, so the read must not skip the samples between the windows.
        let windows = memory.encodedTimes.isEmpty ? self.windows : nil
        if let summaryFact {
            try memory.read(index, of: input.source, summarizing: summaryFact, in: windows)
        } else {
            try memory.read(index, of: input.source, function.computation.neededValues, in: windows)
        }
        memory.samples.removeMarkers()
        let runner = memory.windows ?? function.makeRunner(input.windows.edges)
        memory.windows = runner
        guard function.readsFloatsOnly(memory.samples) else {
            let windows = MixedWindows(
                function,
                input.windows,
                runner,
                memory.samples,
                name: input.source.labels(at: index).name
            )
            try windows.run(omitting: summaryFact == nil ? [] : memory.omitted, memory)
            memory.countSteps(in: input.windows)
            if memory.column.hasFloat { function.noteNonCounter(index, of: input.source, memory) }
            return
        }
        // Do not use the ``GrowthShapes`` cache if the read was allowed to skip the samples between the windows. Such a
        // series has so many samples per step that looking up its timestamps in the cache saves no time.
        let processed = try run(runner, memory, sharing: windows == nil ? shapes : nil)
        memory.countSteps(in: input.windows)
        try finish(index, processed, memory)
    }

    private func addUpDeltas(_ index: Int, _ memory: EvaluationMemory) throws(EvaluationError) {
        let name = input.source.labels(at: index).name
        if let senders = (input.source as? any SenderSource)?.senders(of: index), !senders.isEmpty {
            return try SenderGrowth(function: function, input: input, name: name).run(
                senders,
                memory
            )
        }
        try memory.read(index, of: input.source, .all, in: nil)
        memory.samples.removeMarkers()
        try DeltaGrowth(
            function: function,
            windows: input.windows,
            samples: memory.samples,
            name: name
        )
        .run(memory)
        memory.countSteps(in: input.windows)
    }

    /// Finishes a series of floats: adds `processed` to the query statistics, checks the function's parameters, and
    /// adds annotations.
    private func finish(
        _ index: Int,
        _ processed: Int,
        _ memory: EvaluationMemory
    ) throws(EvaluationError) {
        memory.samplesProcessed += processed
        if processed > 0 { try function.checkParameters(memory) }
        if mayHaveNonCounters, !memory.column.span.isEmpty {
            function.noteNonCounter(index, of: input.source, memory)
        }
    }

    /// Computes the function for a series of floats.
    ///
    /// Returns the number of samples in all windows.
    private func run(
        _ runner: WindowRunner,
        _ memory: EvaluationMemory,
        sharing shapes: GrowthShapes?
    ) throws(EvaluationError) -> Int {
        try memory.stopCheck.count(memory.samples.count)
        if summaryFact != nil, !memory.omitted.isEmpty {
            return try memory.omitted.withUnsafeBufferPointer { (omitted) throws(EvaluationError) in
                try memory.samples.withFloats { (series) throws(EvaluationError) in
                    try runner.run(series, omitting: omitted, input.windows, memory)
                }
            }
        }
        if let processed = try shapes?.compute(memory.samples, memory) { return processed }
        return try memory.samples.withFloats { (series) throws(EvaluationError) in
            try runner.run(series, input.windows, memory)
        }
    }
}

/// What happens to the metric name of an element whose values an operation has changed.
enum NamePolicy: Sendable {
    case keep
    case drop
    /// The metric name is removed at the end of the query (delayed name removal).
    case markToDrop

    func labels(_ labels: Labels) -> Labels {
        self == .drop ? labels.dropping(.reserved) : labels
    }

    /// Returns the projection, changed to also remove `__name__`, `__type__` and `__unit__` if this policy drops them
    /// at once.
    func restricted(_ projection: LabelProjection) -> LabelProjection {
        self == .drop ? projection.after(dropping: .reserved) : projection
    }
}

extension SampleColumns {
    /// Calls the body with the floats.
    func withFloats<Result, Failure: Error>(
        _ body: (FloatSeries) throws(Failure) -> Result
    ) throws(Failure) -> Result {
        try timestamps.withUnsafeBufferPointer { (timestamps) throws(Failure) in
            try values.withUnsafeBufferPointer { (values) throws(Failure) in
                try body(FloatSeries(timestamps: timestamps, values: values))
            }
        }
    }
}
