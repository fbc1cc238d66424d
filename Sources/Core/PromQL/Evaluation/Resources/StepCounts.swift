/// The number of samples for each step.
///
/// Counted only on request.
struct StepCounts: Sendable {
    /// Samples in the windows or lookbacks of each step.
    private(set) var processed: [Int]
    /// Samples that each step was the first to need.
    private(set) var read: [Int]

    init(stepCount: Int) {
        processed = [Int](repeating: 0, count: stepCount)
        read = [Int](repeating: 0, count: stepCount)
    }

    mutating func addProcessed(_ count: Int, at step: Int) { processed[step] += count }

    /// Adds the samples of a series to the first step that needs each of them, or else to the last step.
    ///
    /// - Parameters:
    ///   - timestamps: In milliseconds, ascending.
    ///   - end: The last time that a step can see; never decreases from step to step.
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

    /// Adds the counts of an expression that was evaluated once for all steps: samples in windows for every
    /// step, samples that were read for the first one.
    mutating func addInvariant(processed processedOnce: Int, read readOnce: Int) {
        for step in processed.indices { processed[step] += processedOnce }
        if !read.isEmpty { read[0] += readOnce }
    }

    /// Adds samples that a subquery has read.
    ///
    /// Its steps are not those of the query.
    mutating func addInnerRead(_ count: Int) {
        if !read.isEmpty { read[0] += count }
    }
}
