internal import MetricsModel
internal import Synchronization

/// Divides the elements of a vector into ranges (spans), computes them on several threads, and merges the results in
/// order.
///
/// An element's span depends only on its ``SeriesSource/place(at:)``. The same floats are therefore always added in the
/// same order. As a result, rounding errors depend neither on the number of threads nor on elements that have no
/// values.
struct ParallelSpans {
    private let spans: [Range<Int>]

    /// The number of leading bits of an element's ``SeriesSource/place(at:)`` that select its span; 16 spans are enough
    /// to balance the threads.
    private static let bitCount = SeriesShards.bitCount

    /// Creates `count` spans of one element each.
    init(count: Int) { spans = (0..<count).map { $0..<$0 + 1 } }

    init(_ stream: any ElementStream) {
        var spans: [Range<Int>] = []
        var start = 0
        while start < stream.count {
            let number = stream.place(at: start) >> (64 - Self.bitCount)
            var end = start + 1
            var limit = stream.count
            while end < limit {
                let middle = (end + limit) / 2
                if stream.place(at: middle) >> (64 - Self.bitCount) <= number {
                    end = middle + 1
                } else {
                    limit = middle
                }
            }
            spans.append(start..<end)
            start = end
        }
        self.spans = spans
    }

    /// Computes all spans and merges their results in order, as early as possible.
    ///
    /// - Parameters:
    ///   - compute: Computes the partial result of one span. It is called on several threads at the same time, each
    ///     with its own memory.
    ///   - merge: Merges the partial result of one span. It is called for one span at a time, in order, and may change
    ///     the partial result, which is not needed afterwards.
    /// - Throws: The error of the first span that fails.
    func run<Part: Sendable, Result: Sendable>(
        _ evaluation: Evaluation,
        _ grid: StepGrid,
        into result: Result,
        compute:
            @escaping @Sendable (Range<Int>, EvaluationMemory) throws(EvaluationError) -> Part,
        merge: @escaping @Sendable (inout Result, inout Part) throws(EvaluationError) -> Void
    ) throws(EvaluationError) -> Result {
        let run = SpanRun<Part, Result>(result, merge)
        let memories = MemoryPool(
            stepCount: grid.count,
            countsSteps: evaluation.stepCounts != nil,
            evaluation.control
        )
        let control = evaluation.control
        evaluation.workers.forEach(spans.count) { [spans] number in
            guard !run.hasFailed(before: number) else { return }
            let memory: EvaluationMemory
            do throws(EvaluationError) {
                memory = try memories.take()
            } catch {
                return run.fail(number, error)
            }
            do throws(EvaluationError) {
                try control.check()
                let part = try compute(spans[number], memory)
                if let failure = memory.column.failure { throw failure }
                run.finish(number, .success(part), memory)
            } catch {
                run.finish(number, .failure(error), memory)
            }
            memories.give(memory)
        }
        if var counts = evaluation.stepCounts.take() {
            memories.addStepCounts(to: &counts)
            evaluation.stepCounts = counts
        }
        return try run.result(evaluation)
    }
}

/// A pool of per-thread scratch memory.
///
/// A thread takes an ``EvaluationMemory`` from the pool for each span, and returns it afterwards.
private final class MemoryPool: Sendable {
    private struct Box: @unchecked Sendable {
        // Only the thread that took the memory from the pool uses it.
        let memory: EvaluationMemory
    }

    private let stepCount: Int
    private let countsSteps: Bool
    private let control: EvaluationControl
    private let free = Mutex<[Box]>([])

    init(stepCount: Int, countsSteps: Bool, _ control: EvaluationControl) {
        self.stepCount = stepCount
        self.countsSteps = countsSteps
        self.control = control
    }

    func take() throws(EvaluationError) -> EvaluationMemory {
        if let memory = free.withLock({ $0.popLast() })?.memory { return memory }
        let memory = try EvaluationMemory(stepCount: stepCount, control)
        if countsSteps { memory.stepCounts = StepCounts(stepCount: stepCount) }
        return memory
    }

    /// Adds the per-step sample counts of all threads to `counts`.
    ///
    /// Every ``EvaluationMemory`` must have been returned to the pool.
    func addStepCounts(to counts: inout StepCounts) {
        for box in free.withLock({ $0 }) {
            if let more = box.memory.stepCounts { counts.add(more) }
        }
    }

    func give(_ memory: EvaluationMemory) {
        let box = Box(memory: memory)
        free.withLock { $0.append(box) }
    }
}

/// Merges the results of spans in order, and holds each result until all earlier spans have been merged.
private final class SpanRun<Part: Sendable, Result: Sendable>: Sendable {
    private struct State {
        var result: Result
        /// The next span to merge.
        var next = 0
        var waiting: [Int: Part] = [:]
        var failure: (span: Int, error: EvaluationError)?
        var annotations: [Int: Annotations] = [:]
        var samplesProcessed = 0
        var samplesRead = 0

        mutating func fail(_ span: Int, _ error: EvaluationError) {
            if failure.map({ span < $0.span }) ?? true { failure = (span, error) }
        }
    }

    private let state: Mutex<State>
    private let merge: @Sendable (inout Result, inout Part) throws(EvaluationError) -> Void

    init(
        _ result: Result,
        _ merge: @escaping @Sendable (inout Result, inout Part) throws(EvaluationError) -> Void
    ) {
        state = Mutex(State(result: result))
        self.merge = merge
    }

    /// Whether an earlier span has failed, so that the result of `span` is not needed.
    func hasFailed(before span: Int) -> Bool {
        state.withLock { $0.failure.map { $0.span < span } ?? false }
    }

    func fail(_ span: Int, _ error: EvaluationError) { state.withLock { $0.fail(span, error) } }

    func finish(
        _ span: Int,
        _ outcome: Swift.Result<Part, EvaluationError>,
        _ memory: EvaluationMemory
    ) {
        let annotations = memory.takeAnnotations()
        let (processed, read) = memory.takeCounts()
        state.withLock { state in
            if !annotations.isEmpty { state.annotations[span] = annotations }
            state.samplesProcessed += processed
            state.samplesRead += read
            do throws(EvaluationError) {
                state.waiting[span] = try outcome.get()
                while var part = state.waiting.removeValue(forKey: state.next) {
                    try merge(&state.result, &part)
                    state.next += 1
                }
            } catch {
                state.fail(span, error)
            }
        }
    }

    func result(_ evaluation: Evaluation) throws(EvaluationError) -> Result {
        let (result, failure, annotations) = state.withLock { state in
            evaluation.samplesProcessed += state.samplesProcessed
            evaluation.samplesRead += state.samplesRead
            return (state.result, state.failure, state.annotations)
        }
        for (_, more) in annotations.sorted(by: { $0.key < $1.key }) {
            evaluation.annotations.add(more)
        }
        if let failure { throw failure.error }
        return result
    }
}

extension EvaluationMemory {
    func takeAnnotations() -> Annotations {
        guard !annotations.isEmpty else { return Annotations() }
        defer { annotations = Annotations() }
        return annotations
    }

    func takeCounts() -> (processed: Int, read: Int) {
        defer {
            samplesProcessed = 0
            samplesRead = 0
        }
        return (samplesProcessed, samplesRead)
    }
}
