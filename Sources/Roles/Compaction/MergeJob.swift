internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel
internal import Synchronization

/// Runs one merge: reads pages, merges on worker threads, and stages each block that is complete.
struct MergeJob {
    let store: any BlockMaintenance
    let workers: any WorkerPool
    let settings: CompactionSettings
    let filter: SampleFilter
    let parents: [BlockRecord]
    let level: Int
    let lease: Lease

    /// The memory in bytes that a block directory uses, including the memory for its label names while the merged block
    /// is being written.
    private static func size(of directory: BlockDirectory) -> Int {
        directory.memorySize + 256 * directory.labelNameCount
    }

    /// Merges the input blocks (the parents) and replaces them with the result.
    ///
    /// Queries see the change only at the end, all at once.
    ///
    /// - Parameter onProgress: Called with the progress, from 0 to 1.
    /// - Throws: ``CompactionError``, ``StoreError``, `CancellationError`.
    func run(
        day: CompactionDay,
        onProgress: @Sendable (Double) -> Void
    ) async throws -> CompactionReport {
        let began = ContinuousClock.now
        var report = CompactionReport(day: day)
        let (children, peakMemory) = try await stageChildren(onProgress: onProgress)
        try await store.replace(parents, with: children, under: lease, grace: settings.grace)
        report.peakMemory = peakMemory
        report.blocksIn = parents.count
        report.bytesIn = parents.reduce(0) { $0 + $1.size }
        report.samplesIn = parents.reduce(0) { $0 + $1.sampleCount }
        report.blocksOut = children.count
        report.bytesOut = children.reduce(0) { $0 + $1.size }
        report.seriesOut = children.reduce(0) { $0 + $1.seriesCount }
        report.samplesOut = children.reduce(0) { $0 + $1.sampleCount }
        report.duration = ContinuousClock.now - began
        return report
    }

    /// Creates the blocks that will replace the parents.
    ///
    /// Queries do not find them yet.
    ///
    /// - Returns: The blocks, and the peak number of bytes that were held at a time, approximately.
    func stageChildren(
        onProgress: @Sendable (Double) -> Void
    ) async throws -> (children: [BlockRecord], peakMemory: Int) {
        // The crash guard counts crashes by the name of the work. All jobs of a day share one name, because after a
        // crash the restarted process may choose different blocks of that day.
        let day = CompactionDay(tenant: lease.tenant, containing: parents[0].range.start)
        return try await settings.crashGuard.run(
            "merge of day \(day.number) of tenant \(day.tenant)"
        ) {
            try await merge(onProgress: onProgress)
        }
    }

    private func merge(
        onProgress: @Sendable (Double) -> Void
    ) async throws -> (children: [BlockRecord], peakMemory: Int) {
        let directories = try await directories()
        let directorySize = directories.reduce(0) { $0 + Self.size(of: $1) }
        var charged = 0
        func charge(_ size: Int) {
            settings.noteMemory(size - charged, lease.tenant)
            charged = size
        }
        charge(directorySize)
        defer { charge(0) }
        let merge = SharedMerge(
            BlockMerge(
                directories,
                of: lease.tenant,
                metadata: try await metadata(directories),
                filter: filter,
                settings: settings
            )
        )
        var peakMemory = 0
        var children: [BlockRecord] = []
        // The merged block gets the highest `deletionsSeen` of its parents. This is safe, because a block is not merged
        // while a deletion still has to be applied to it; see `Compactor.jobs(of:)`.
        let seen = parents.map(\.deletionsSeen).max() ?? 0
        while true {
            try Task.checkCancellation()
            try await supply(merge)
            let step = try await workers.run {
                try merge.state.withLock { try $0.advance() }
            }
            let (progress, memory) = merge.state.withLock { merge in
                (Double(merge.passedCount) / Double(max(1, merge.seriesCount)), merge.memory)
            }
            onProgress(progress)
            peakMemory = max(peakMemory, memory)
            charge(directorySize + peakMemory)
            if case .end = step { break }
            guard case .block(let encoded) = step else { continue }
            // A block that ends in the middle of a series gets the day level, because merging it again would not reduce
            // the number of blocks.
            let isFinal = merge.state.withLock { $0.hasDividedSeries }
            let level = isFinal ? max(level, CompactionPlan.dayLevel) : level
            var child = NewBlock(encoded, of: lease.tenant, level: level)
            child.record.deletionsSeen = seen
            peakMemory = max(peakMemory, memory + 2 * child.body.count)
            if !parents.contains(where: { $0.id == child.record.id }) {
                let isMoved = parents.contains { $0.objectKey != nil }
                child =
                    try await settings.uploader?.place(child, from: isMoved ? .bucket : .database)
                    ?? child
                try await store.stage(child, under: lease)
            }
            children.append(child.record)
        }
        return (children, peakMemory)
    }

    private func directories() async throws -> [BlockDirectory] {
        var directories: [BlockDirectory] = []
        var size = 0
        for parent in parents {
            let bytes = try await store.read(parent, ranges: [parent.directory])
            let directory = try Self.reading(parent) { () throws(BlockFormatError) in
                try BlockDirectory(decoding: bytes.first ?? [])
            }
            guard directory.foreignSections.isEmpty else {
                throw CompactionError.foreignSections(
                    block: parent.id,
                    numbers: directory.foreignSections
                )
            }
            size += Self.size(of: directory)
            guard size <= settings.maximumInputSize || parents.count == 1 else {
                throw MergeTooLarge(
                    subject: "the names of metrics and labels",
                    limit: settings.maximumInputSize
                )
            }
            directories.append(directory)
        }
        return directories
    }

    /// The metric metadata of all input blocks; if their entries for a metric differ, the newest block wins.
    private func metadata(_ directories: [BlockDirectory]) async throws -> [MetricMetadata] {
        var all: [(end: Int64, entries: [MetricMetadata])] = []
        for (parent, directory) in zip(parents, directories) {
            let pages = directory.metadataPagesNeeded
            guard !pages.isEmpty else { continue }
            let bytes = try await store.read(parent, ranges: pages.map(\.range))
            let entries = try Self.reading(parent) { () throws(BlockFormatError) in
                try directory.metadata(in: bytes)
            }
            all.append((parent.range.end, entries))
        }
        return MetricMetadata.merge(all.sorted { $0.end < $1.end }.map(\.entries))
    }

    private func supply(_ merge: SharedMerge) async throws {
        for (number, pages) in merge.state.withLock({ $0.need }) {
            let parent = parents[number]
            let bytes = try await store.read(parent, ranges: pages.map(\.range))
            try merge.state.withLock { merge in
                try Self.reading(parent) { () throws(BlockFormatError) in
                    try merge.supply(number, bytes)
                }
            }
        }
    }

    private static func reading<Value>(
        _ block: BlockRecord,
        _ body: () throws(BlockFormatError) -> Value
    ) throws -> Value {
        do {
            return try body()
        } catch {
            throw CompactionError.damaged(block: block.id, cause: "\(error)")
        }
    }
}

/// A merge that moves from thread to thread; only one thread uses it at a time.
private final class SharedMerge: Sendable {
    let state: Mutex<BlockMerge>

    init(_ merge: consuming BlockMerge) { state = Mutex(merge) }
}
