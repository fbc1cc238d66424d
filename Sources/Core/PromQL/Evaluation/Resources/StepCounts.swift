/// The number of samples for each step.
///
/// Counted only on request.
struct StepCounts: Sendable {
    /// For each step, the number of samples in its windows or within its lookback.
    private(set) var processed: [Int]
    /// For each step, the number of samples read that no earlier step needed.
    private(set) var read: [Int]

    init(stepCount: Int) {
        processed = [Int](repeating: 0, count: stepCount)
        read = [Int](repeating: 0, count: stepCount)
    }

    mutating func addProcessed(_ count: Int, at step: Int) { processed[step] += count }

    /// Counts each sample of a series as read at the first step whose window ends at or after the sample.
    ///
    /// Samples after the last window count for the last step.
    ///
    /// - Parameters:
    ///   - timestamps: The timestamps of the samples in milliseconds, ascending.
    ///   - end: Returns the inclusive end of a step's window or lookback; it must never decrease from step to step.
    mutating func addRead(_ timestamps: [Int64], end: (Int) -> Int64) {
        var next = 0
        for step in read.indices.dropLast() {
            let last = end(step)
            let first = next
            while next < timestamps.count, timestamps[next] <= last { next += 1 }
            read[step] += next - first
        }
        if let last = read.indices.last { read[last] += timestamps.count - next }
    }

    mutating func add(_ other: StepCounts) {
        for step in processed.indices {
            processed[step] += other.processed[step]
            read[step] += other.read[step]
        }
    }

    /// Adds the counts of a step-invariant expression: the processed samples to every step, and the read samples only
    /// to the first step.
    mutating func addInvariant(processed processedOnce: Int, read readOnce: Int) {
        for step in processed.indices { processed[step] += processedOnce }
        if !read.isEmpty { read[0] += readOnce }
    }

    /// Adds the number of samples that a subquery has read to the count of the query's first step.
    ///
    /// The samples cannot be assigned to individual steps, because the subquery's steps differ from the query's steps.
    mutating func addInnerRead(_ count: Int) {
        if !read.isEmpty { read[0] += count }
    }
}
