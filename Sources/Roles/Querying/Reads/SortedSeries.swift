internal import ChunkCoding
internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// Merges sorted runs of series.
struct SortedSeries {
    private var runs: [SeriesRun.Reader] = []
    /// The indices of the runs that have series left, sorted by the labels of each run's next series.
    private var order: [Int] = []
    /// The memory account that is charged for the runs.
    private let memory: MemoryAccount

    init(_ runs: [SeriesRun], _ memory: MemoryAccount) throws {
        self.memory = memory
        try memory.charge(runs.count * SeriesRun.pieceSize)
        for run in runs {
            self.runs.append(try SeriesRun.Reader(run))
            insert(self.runs.count - 1)
        }
    }

    /// The labels of the next series; nil at the end.
    var labels: Labels? { order.first.flatMap { runs[$0].labels } }

    /// The next series with its chunks from all runs; nil at the end.
    mutating func next() throws -> SelectedSeries? {
        guard let labels else { return nil }
        var series = SelectedSeries(labels: labels, chunks: [])
        while self.labels == labels {
            let run = order.removeFirst()
            series.chunks += try runs[run].chunks()
            try runs[run].advance()
            insert(run)
        }
        series.chunks.sort { ($0.minTime, $0.maxTime) < ($1.minTime, $1.maxTime) }
        return series
    }

    private mutating func insert(_ run: Int) {
        guard let labels = runs[run].labels else { return }
        var range = order.startIndex..<order.endIndex
        while !range.isEmpty {
            let middle = range.lowerBound + range.count / 2
            let isBehind = runs[order[middle]].labels.map { $0 < labels } ?? false
            range = isBehind ? middle + 1..<range.upperBound : range.lowerBound..<middle
        }
        order.insert(run, at: range.lowerBound)
    }
}
