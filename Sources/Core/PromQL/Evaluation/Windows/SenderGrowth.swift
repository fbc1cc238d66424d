internal import MetricsModel

/// A source in which a series of deltas may be merged from the series of several senders.
package protocol SenderSource: SeriesSource {
    /// For a merged series, the source indexes of its senders' individual series; empty if it has only one sender.
    ///
    /// These indexes are `count` or higher, so they come after those of the ordinary series.
    func senders(of index: Int) -> [Int]
}

/// Computes the growth of a series of deltas that has several senders.
///
/// The growth is computed for each sender and then summed, because each sender has its own reporting intervals.
struct SenderGrowth {
    let function: RangeFunction
    let input: RangeInput
    let name: String

    func run(_ senders: [Int], _ memory: EvaluationMemory) throws(EvaluationError) {
        let steps = 0..<input.windows.grid.count
        let sumMemory = ReusedMemory(memory.account)
        defer { extendLifetime(sumMemory) }
        // Each step needs memory for its entry in `sums` and for its two 8-byte timestamps in `newest`.
        var size = steps.count * (MemoryLayout<SampleValue?>.stride + 16)
        try sumMemory.cover(size)
        let newest = try newestTimes(of: senders, memory)
        var sums = [SampleValue?](repeating: nil, count: steps.count)
        var mixed: Set<Int> = []
        for sender in senders {
            var growth = try read(sender, memory)
            for step in steps {
                guard let window = growth.window(at: step) else { continue }
                let (time, birth) = newest[step]
                growth.hasStopped =
                    window.hasEnded(before: time)
                    || window.isReplaced(bySenderBornAt: birth, before: time)
                if growth.hasStopped, isInstant { continue }
                guard let value = try growth.value(at: step, memory) else { continue }
                size -= sums[step]?.listSize ?? 0
                sums[step] = if let sum = sums[step] { sum.adding(delta: value) } else { value }
                size += sums[step]?.listSize ?? 0
                try sumMemory.cover(size)
                try memory.stopCheck.count(value)
                if sums[step] == nil { mixed.insert(step) }
            }
            memory.countSteps(in: input.windows)
        }
        if !mixed.isEmpty {
            memory.annotations.add(Annotation(.mixedKinds, metricName: name), at: function.place)
        }
        memory.column.removeAll()
        for step in steps where !mixed.contains(step) {
            if let sum = sums[step] { memory.column.append(sum, at: step) }
        }
    }

    /// Whether the function is `irate`, in which senders that have stopped do not count.
    private var isInstant: Bool {
        if case .growth = function.computation { false } else { true }
    }

    /// For each window, the newest sample time and the newest ``DeltaWindow/birth`` among all senders.
    private func newestTimes(
        of senders: [Int],
        _ memory: EvaluationMemory
    ) throws(EvaluationError) -> [(time: Int64, birth: Int64)] {
        var newest = Array(
            repeating: (time: Int64.min, birth: Int64.min),
            count: input.windows.grid.count
        )
        for sender in senders {
            let growth = try read(sender, memory)
            for step in newest.indices {
                guard let window = growth.window(at: step) else { continue }
                newest[step].time = max(newest[step].time, window.lastTime)
                newest[step].birth = max(newest[step].birth, window.birth ?? .min)
            }
        }
        return newest
    }

    private func read(
        _ sender: Int,
        _ memory: EvaluationMemory
    ) throws(EvaluationError) -> DeltaGrowth {
        try memory.stopCheck.count(input.windows.grid.count)
        try memory.read(sender, of: input.source, .all, in: nil)
        memory.samples.removeMarkers()
        return DeltaGrowth(
            function: function,
            windows: input.windows,
            samples: memory.samples,
            name: name
        )
    }
}

extension SampleValue {
    /// The size in bytes of a histogram's buckets; 0 for a float.
    fileprivate var listSize: Int {
        if case .histogram(let histogram) = self { histogram.listSize } else { 0 }
    }
}
