internal import Synchronization

/// Counts the samples that an evaluation holds at the same time.
///
/// Several threads may use it.
final class SampleBudget: Sendable {
    let limit: Int
    private let held = Atomic(0)
    private let highest = Atomic(0)
    /// Counts the bytes of the samples.
    private let memory: MemoryAccount

    /// The bytes that a sample takes, including its share of labels and arrays; a low estimate.
    private static let bytesPerSample = 8

    init(limit: Int, memory: MemoryAccount) {
        self.limit = limit
        self.memory = memory
    }

    deinit { memory.release(held.load(ordering: .relaxed) * Self.bytesPerSample) }

    var current: Int { held.load(ordering: .relaxed) }

    var peak: Int { highest.load(ordering: .relaxed) }

    /// Counts samples before they are stored.
    ///
    /// - Throws: ``EvaluationError/tooManySamples(limit:)`` or ``EvaluationError/outOfMemory(_:)``; the samples
    ///   are then not counted.
    func charge(_ count: Int) throws(EvaluationError) {
        let total = held.wrappingAdd(count, ordering: .relaxed).newValue
        guard total <= limit else {
            held.wrappingSubtract(count, ordering: .relaxed)
            throw .tooManySamples(limit: limit)
        }
        do throws(MemoryLimitExceeded) {
            try memory.charge(count * Self.bytesPerSample)
        } catch {
            held.wrappingSubtract(count, ordering: .relaxed)
            throw .outOfMemory(error)
        }
        highest.max(total, ordering: .relaxed)
    }

    func release(_ count: Int) {
        held.wrappingSubtract(count, ordering: .relaxed)
        memory.release(count * Self.bytesPerSample)
    }

    /// Subtracts everything that was charged since `current` was `mark`.
    ///
    /// No other thread may charge samples in the meantime.
    func release(to mark: Int) { release(current - mark) }
}
