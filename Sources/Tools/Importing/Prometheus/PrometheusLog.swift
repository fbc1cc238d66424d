internal import BlockInspection
internal import MetricsModel
internal import PrometheusBlocks

/// The most recent samples of a Prometheus server, which are only in its write-ahead log (WAL).
///
/// No samples are taken from `chunks_head` or from head snapshots. Those files repeat data that is in the WAL, and only
/// make the server start faster.
struct PrometheusLog {
    let days: [SourceDay]
    let deletionCount: Int
    private let spill: SampleSpill
    private let deletions: [Labels: DeletedTimes]
    private let metadata: Set<MetricMetadata>

    static let folderName = "wal"
    /// The name of the folder with Prometheus' log of out-of-order samples.
    private static let lateFolderName = "wbl"
    /// The maximum number of attempts to read the log if its server replaces segments with a checkpoint meanwhile.
    private static let maximumAttempts = 3

    /// Reads the log of a data directory into a temporary file.
    ///
    /// - Parameter progress: Called with the completed fraction.
    init(
        in directory: String,
        from endOfBlocks: Int64,
        context: ImportContext,
        progress: (Double) -> Void
    ) throws {
        spill = try SampleSpill(directory: context.temporaryDirectory)
        var replay = PrometheusLogReplay(
            into: spill,
            endOfBlocks: endOfBlocks,
            range: context.range
        )
        let path = directory + "/" + Self.folderName
        // Read the newest timestamp in `chunks_head` before replaying the WAL. The check below reports the WAL as
        // incomplete if `chunks_head` has newer samples. A running server appends to both, so reading them in the other
        // order could cause a false report.
        let reached = Self.newestChunkTime(in: directory)
        try Self.replay(path, isLate: false, into: &replay, context: context, progress: progress)
        let late = directory + "/" + Self.lateFolderName
        try Self.replay(late, isLate: true, into: &replay, context: context) { _ in }
        try replay.flush()
        days = try spill.finish()
        deletions = replay.deletions.mapValues(DeletedTimes.init)
        deletionCount = replay.deletions.values.reduce(0) { $0 + $1.count }
        metadata = replay.metadata
        if replay.orphanCount > 0 {
            let samples = replay.orphanCount.of("sample")
            let text = "\(path): left out \(samples) of series that the log does not name"
            // These samples refer to series that no record of the log defines. That can happen even in a complete log,
            // if Prometheus has already dropped those series. So report a failure only if part of the log is missing.
            if try LogSegments(path: path).lacksBeginning {
                context.fail(text + "; it lacks its checkpoint")
            } else if replay.lacksNewestSeries {
                context.fail(text + "; it lacks its newest part")
            } else {
                context.note(text)
            }
        }
        if let reached, reached > replay.newestTime, context.range.end > replay.newestTime {
            context.fail(
                "\(path) lacks its newest part: chunks_head has samples up to \(UTCTime.text(reached)); "
                    + "import a snapshot, or a copy from a stopped server"
            )
        }
        if replay.hasTooMuchMetadata {
            let limit = PrometheusLogReplay.maximumMetadataCount
            context.note("\(path): only the metadata of the first \(limit) metrics is imported")
        }
    }

    func read(
        _ day: SourceDay,
        for context: ImportContext,
        into receive: (SourceSeries) throws -> Void
    ) throws {
        metadata.forEach(context.add)
        try spill.read(day, for: context) { series in
            guard !deletions.isEmpty, let deleted = deletions[series.labels] else {
                return try receive(series)
            }
            var rest = series
            deleted.remove(from: &rest.samples)
            rest.exemplars.removeAll { deleted.contains($0.timestamp) }
            if !rest.samples.isEmpty || !rest.exemplars.isEmpty { try receive(rest) }
        }
    }

    /// The newest timestamp in `chunks_head`; the last two files are read, because the last one may still be empty.
    private static func newestChunkTime(in directory: String) -> Int64? {
        guard let folder = try? Folder(directory + "/chunks_head") else { return nil }
        return folder.names.filter { UInt32($0) != nil }.sorted().suffix(2)
            .compactMap { try? OpenFile.ifPresent(folder[$0]) }
            .compactMap { HeadChunkFile.newestTime(in: $0) }.max()
    }

    private static func replay(
        _ path: String,
        isLate: Bool,
        into replay: inout PrometheusLogReplay,
        context: ImportContext,
        progress: (Double) -> Void
    ) throws {
        attempts: for _ in 0..<maximumAttempts {
            let log = try LogSegments(path: path)
            let total = Double(max(1, log.size))
            var done = 0
            for segment in log.segments {
                progress(Double(done) / total)
                // Start over if the segment has vanished, because its data has moved into a checkpoint or a block.
                guard try read(segment, isLate: isLate, into: &replay, context: context) else {
                    continue attempts
                }
                done += segment.size
            }
            return log.gaps.forEach(context.fail)
        }
        context.fail("\(path): segments of the log vanish faster than they can be read")
    }

    /// - Returns: False if the segment has vanished.
    private static func read(
        _ segment: LogSegments.Segment,
        isLate: Bool,
        into replay: inout PrometheusLogReplay,
        context: ImportContext
    ) throws -> Bool {
        let file: OpenFile
        do {
            guard let present = try OpenFile.ifPresent(segment.path) else { return false }
            file = present
        } catch {
            context.fail("a segment of the log is left out: \(error)")
            return true
        }
        var reader = LogSegmentReader(file, isNewest: segment.isNewest)
        var record = PrometheusLogRecord()
        while true {
            try Task.checkCancellation()
            do {
                guard try reader.next(into: &record) else { break }
            } catch {
                context.fail("a part of the log is left out: \(error)")
                continue
            }
            if let type = record.unknownType {
                context.fail("\(file.name): records of the unknown type \(type) are left out")
            }
            if let refusal = record.refusal {
                context.fail("\(file.name): left out, since \(refusal)")
            }
            try replay.apply(record, isLate: isLate)
        }
        if reader.isTorn {
            context.note(
                "\(file.name) ends within a record, as is usual while Prometheus runs or after a crash"
            )
        }
        return true
    }
}
