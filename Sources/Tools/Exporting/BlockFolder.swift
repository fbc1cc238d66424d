internal import ChunkCoding
internal import Foundation
package import MetricsModel
internal import PrometheusBlocks
package import RemoteReading

/// A folder with a Prometheus block for each UTC day.
///
/// Until the export ends, blocks have temporary names that Prometheus and `engram import` ignore.
package final class BlockFolder: ExportOutput {
    package let holdsAnnotations = false
    package private(set) var sampleCount = 0
    package private(set) var size = 0

    private let path: String
    private let keepsStarts: Bool
    private let maximumMemorySize: Int
    private let now: Int64
    private let isNew: Bool
    private var spool: ChunkSpool?
    private var blocks: [ULID] = []
    private var startCount = 0
    private var hasCustomBuckets = false

    private static let unfinished = ".tmp-for-creation"

    /// Creates the folder, or uses an existing one if it is empty.
    ///
    /// - Parameters:
    ///   - keepsStarts: Whether to use the chunk encodings that hold start timestamps.
    ///   - now: The current time in milliseconds since the Unix epoch, for the names of blocks.
    ///   - maximumMemorySize: The maximum memory in bytes for the series of one block. A day whose series take more
    ///     gets several blocks.
    package init(
        _ path: String,
        keepsStarts: Bool,
        now: Int64,
        maximumMemorySize: Int = 512 << 20
    ) throws {
        self.path = path
        self.keepsStarts = keepsStarts
        self.now = now
        self.maximumMemorySize = maximumMemorySize
        isNew = mkdir(path, 0o777) == 0
        guard !isNew else { return }
        guard errno == EEXIST else { throw ExportError.system("create", path) }
        guard let names = try? FileManager.default.contentsOfDirectory(atPath: path) else {
            throw ExportError("\(path) exists, and is not a folder that can be read")
        }
        if names.contains(where: { $0.hasSuffix(Self.unfinished) }) {
            throw ExportError(
                "\(path) has blocks of an export that runs or was killed; remove them, or name another folder"
            )
        }
        guard names.allSatisfy({ $0 == "lost+found" }) else {
            throw ExportError("\(path) is not empty; name a new folder")
        }
    }

    package var omittedCount: Int { 0 }

    package var notes: [String] {
        var notes = ["blocks hold no exemplars and no metadata"]
        if startCount > 0 {
            notes.append(
                keepsStarts
                    ? "series with start timestamps need a Prometheus that reads the chunk encodings 4 and 6"
                    : "the start timestamps of \(startCount) samples are left out; --start-timestamps keeps them"
            )
        }
        if hasCustomBuckets { notes.append("histograms with custom buckets need Prometheus 3") }
        return notes
    }

    package func add(_ metadata: MetricMetadata) {
        preconditionFailure("blocks hold no metadata")
    }

    package func add(_ series: HistoryReader.Series) throws {
        let samples = series.samples
        guard !samples.isEmpty else { return }
        let spool = try spool ?? ChunkSpool(in: path)
        self.spool = spool
        try spool.add(
            PrometheusChunk.chunks(of: samples, keepingStarts: keepsStarts),
            of: series.labels
        )
        sampleCount += samples.count
        startCount += samples.startTimestamps.count { $0 != 0 }
        startCount += samples.histograms.startTimestamps.count { $0 != 0 }
        if samples.histograms.values.contains(where: \.usesCustomBounds) { hasCustomBuckets = true }
        if spool.memorySize > maximumMemorySize { try endDay() }
    }

    package func endDay() throws {
        guard let spool else { return }
        self.spool = nil
        var random = SystemRandomNumberGenerator()
        // Increasing ULID timestamps make the block names sort by day.
        let id = ULID(time: now + Int64(blocks.count), using: &random)
        let folder = "\(path)/\(id)\(Self.unfinished)"
        let folders = [folder, "\(folder)/\(PrometheusBlockLayout.chunksFolder)"]
        blocks.append(id)
        for folder in folders where mkdir(folder, 0o777) != 0 {
            throw ExportError.system("create", folder)
        }
        var files: [ByteString: OutputFile] = [:]
        try spool.write(id) { name, bytes in
            let file = try files[ByteString(name)] ?? OutputFile(creating: "\(folder)/\(name)")
            files[ByteString(name)] = file
            try file.append(bytes)
            size += bytes.count
        }
        for file in files.values { try file.synchronize() }
        for folder in folders { try OutputFile.synchronize(folder: folder) }
    }

    package func finish() throws {
        for id in blocks where rename("\(path)/\(id)\(Self.unfinished)", "\(path)/\(id)") != 0 {
            throw ExportError.system("rename a block in", path)
        }
        try OutputFile.synchronize(folder: path)
    }

    package func discard() {
        spool = nil
        for id in blocks {
            for suffix in ["", Self.unfinished] {
                try? FileManager.default.removeItem(atPath: "\(path)/\(id)\(suffix)")
            }
        }
        if isNew { rmdir(path) }
    }
}
