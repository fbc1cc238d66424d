internal import ChunkCoding
internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Synchronization

/// Sorts series by labels with an external merge sort, so that only some of them are in memory at a time.
///
/// When the buffer is full, its series are sorted and written to a file as one run. ``SortedSeries`` merges the runs.
final class SeriesSorter: Sendable {
    private struct State {
        var pages: [PackedSeries] = []
        var size = 0
        /// Packs individually added series until they fill a page.
        var packer: SeriesPacker
        var runs: [SeriesRun] = []
        var file: (any ScratchFile)?
    }

    /// The maximum number of runs that are merged at the same time.
    static let maximumRuns = 256
    /// The number of copies of a series that are assumed to be in memory during sorting.
    ///
    /// One copy is in the page and one is in the run. The sort key, which consists of the series' labels, is counted as
    /// a third copy.
    private static let copyCount = 3

    private let runSize: Int
    private let memory: MemoryAccount
    private let newFile: @Sendable () throws -> any ScratchFile
    private let state: Mutex<State>

    /// - Parameters:
    ///   - runSize: The total size in bytes of the series that are sorted in memory to form one run.
    ///   - memory: Accounts for the bytes in memory, until the sorter and its series are deallocated.
    ///   - newFile: Creates a temporary file; called only when a file is needed.
    init(
        runSize: Int,
        memory: MemoryAccount,
        newFile: @escaping @Sendable () throws -> any ScratchFile
    ) {
        self.runSize = runSize
        self.memory = memory.part()
        self.newFile = newFile
        let packer = SeriesPacker(pieceSize: min(runSize, PackedSeries.pieceSize))
        state = Mutex(State(packer: packer))
    }

    /// Adds series in any order; a series may come several times.
    func add(_ page: PackedSeries) throws {
        try memory.charge(page.size * Self.copyCount)
        let full = state.withLock { state -> [PackedSeries] in
            state.pages.append(page)
            state.size += page.size
            return state.size < runSize ? [] : Self.takePages(&state)
        }
        guard !full.isEmpty else { return }
        let run = try Self.sorted(full, to: try file())
        state.withLock { $0.runs.append(run) }
        memory.release(full.reduce(0) { $0 + $1.size * Self.copyCount })
    }

    /// Adds one series.
    func add(_ labels: Labels, _ samples: SampleColumns) throws {
        let series = SelectedSeries(labels: labels, chunks: samples.encodedChunks)
        let full = state.withLock { $0.packer.add(.none, series) }
        for page in full { try add(page) }
    }

    /// Returns all series in label order; call it once, after the last series was added.
    func finish() throws -> SortedSeries {
        if let page = state.withLock({ $0.packer.finish() }) { try add(page) }
        let (pages, stored) = state.withLock { (Self.takePages(&$0), $0.runs) }
        // A result that fits into one run stays in memory.
        let last = try Self.sorted(pages, to: stored.isEmpty ? nil : try file())
        var runs = stored + [last]
        while runs.count > Self.maximumRuns {
            var some = try SortedSeries(Array(runs.prefix(Self.maximumRuns)), memory)
            var run = SeriesRun.Writer(to: try newFile())
            while let series = try some.next() { try run.add(series) }
            let merged = try run.finish()
            runs = Array(runs.dropFirst(Self.maximumRuns)) + [merged]
        }
        return try SortedSeries(runs, memory)
    }

    private static func takePages(_ state: inout State) -> [PackedSeries] {
        defer {
            state.pages = []
            state.size = 0
        }
        return state.pages
    }

    private func file() throws -> any ScratchFile {
        try state.withLock { state in
            if let file = state.file { return file }
            let file = try newFile()
            state.file = file
            return file
        }
    }

    private static func sorted(
        _ pages: [PackedSeries],
        to file: (any ScratchFile)?
    ) throws -> SeriesRun {
        var entries: [(labels: Labels, page: Int, index: Int)] = []
        entries.reserveCapacity(pages.reduce(0) { $0 + $1.count })
        for (number, page) in pages.enumerated() {
            for index in 0..<page.count { entries.append((page.labels(at: index), number, index)) }
        }
        entries.sort { $0.labels < $1.labels }
        var run = SeriesRun.Writer(to: file)
        for entry in entries {
            let chunks = try pages[entry.page].encodedChunks(at: entry.index)
            try run.add(SelectedSeries(labels: entry.labels, chunks: chunks))
        }
        return try run.finish()
    }
}

extension SampleColumns {
    /// The maximum number of float samples in a chunk.
    private static let chunkSize = 4096

    fileprivate var encodedChunks: [EncodedChunk] {
        var chunks: [EncodedChunk] = []
        for start in stride(from: 0, to: timestamps.count, by: Self.chunkSize) {
            chunks.append(floatChunk(start..<min(start + Self.chunkSize, timestamps.count)))
        }
        appendHistogramChunks(histograms.timestamps.indices, to: &chunks)
        return chunks
    }
}
