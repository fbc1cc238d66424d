internal import Synchronization

/// Counts the samples that an evaluation holds at the same time, and charges for their bytes.
///
/// Several threads may use it.
final class SampleBudget: Sendable {
    /// A snapshot of the budget in use.
    struct Mark {
        let count: Int
        fileprivate let extraSize: Int
    }

    let limit: Int
    private let held = Atomic(0)
    private let highest = Atomic(0)
    /// The bytes that are held in addition to the 8 bytes of each float.
    private let extra = Atomic(0)
    private let memory: MemoryAccount

    private static let floatSize = 8

    init(limit: Int, memory: MemoryAccount) {
        self.limit = limit
        self.memory = memory
    }

    deinit { release(to: Mark(count: 0, extraSize: 0)) }

    var mark: Mark {
        Mark(count: held.load(ordering: .relaxed), extraSize: extra.load(ordering: .relaxed))
    }

    var peak: Int { highest.load(ordering: .relaxed) }

    /// Counts samples before they are stored.
    ///
    /// - Parameter extraSize: The bytes that the samples need beyond one float each, for example for histogram buckets.
    /// - Throws: ``EvaluationError/tooManySamples(limit:)`` or ``EvaluationError/outOfMemory(_:)``; the samples
    ///   are then not counted.
    func charge(_ count: Int, extraSize: Int = 0) throws(EvaluationError) {
        let total = held.wrappingAdd(count, ordering: .relaxed).newValue
        guard total <= limit else {
            held.wrappingSubtract(count, ordering: .relaxed)
            throw .tooManySamples(limit: limit)
        }
        do throws(MemoryLimitExceeded) {
            try memory.charge(count * Self.floatSize + extraSize)
        } catch {
            held.wrappingSubtract(count, ordering: .relaxed)
            throw .outOfMemory(error)
        }
        if extraSize != 0 { extra.wrappingAdd(extraSize, ordering: .relaxed) }
        highest.max(total, ordering: .relaxed)
    }

    func charge(_ column: SeriesColumn) throws(EvaluationError) {
        try charge(column.values.count, extraSize: column.extraSize)
    }

    /// Checks the number of steps of a query or subquery, and charges for the per-step scratch arrays of its
    /// operations.
    func charge(stepsOf grid: StepGrid) throws(EvaluationError) {
        // Apply the sample limit to the number of steps too, because every step takes time even without data.
        guard grid.count <= limit else { throw .tooManySamples(limit: limit) }
        try charge(0, extraSize: 24 * grid.count)
    }

    func release(_ count: Int, extraSize: Int = 0) {
        held.wrappingSubtract(count, ordering: .relaxed)
        extra.wrappingSubtract(extraSize, ordering: .relaxed)
        memory.release(count * Self.floatSize + extraSize)
    }

    /// Subtracts everything that was charged since a mark was taken.
    ///
    /// No other thread may charge samples in the meantime.
    func release(to earlier: Mark) {
        let now = mark
        release(now.count - earlier.count, extraSize: now.extraSize - earlier.extraSize)
    }
}
