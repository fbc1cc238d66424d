package import OTLP
internal import RemoteWrite
internal import TextFormats

/// An import source that reads a file in a ``FileFormat``, either uncompressed or compressed with gzip or zstd.
///
/// The file is read once from start to end, so it may be a pipe. Its samples may be in any order.
package final class FileSource: ImportSource {
    /// The maximum number of labels that are read for one series; per-tenant limits are far lower.
    static let maximumLabels = WriteRequestLimits().maximumLabels

    /// The options for converting OTLP metrics to series.
    package var otlpOptions = OTLPOptions()
    private let lines: FileLines
    private let format: FileFormat
    private var spill: SampleSpill?

    /// - Parameters:
    ///   - path: The path of the file, or `-` for standard input.
    ///   - bufferSize: The number of bytes that are read at once; longer lines go through a temporary file.
    /// - Returns: nil for a folder, and for a file in another format.
    /// - Throws: ``FileError``.
    package init?(path: String, bufferSize: Int = 1 << 20) throws {
        guard let content = try FileContent(path: path) else { return nil }
        let lines = try FileLines(content, bufferSize: bufferSize)
        guard let format = try FileFormat(beginning: lines.beginning) else { return nil }
        self.lines = lines
        self.format = format
    }

    package var description: String {
        "a file of \(format.name)"
            + (lines.content.compression.map { ", compressed with \($0.rawValue)" } ?? "")
    }

    package func days(for context: ImportContext) throws -> [SourceDay] {
        let spill = try SampleSpill(directory: context.temporaryDirectory)
        var requests = RequestFileReader(into: spill, for: context)
        switch format {
        case .influx: try requests.readInflux(lines)
        case .otlp: try requests.readOTLP(lines, options: otlpOptions)
        case .text: try TextFileReader.read(lines, into: spill, for: context)
        case .jsonLines: try JSONFileReader.read(lines, into: spill, for: context)
        }
        self.spill = spill
        return try spill.finish()
    }

    package func read(
        _ day: SourceDay,
        for context: ImportContext,
        into receive: (SourceSeries) throws -> Void
    ) throws {
        try spill?.read(day, for: context, into: receive)
    }
}
