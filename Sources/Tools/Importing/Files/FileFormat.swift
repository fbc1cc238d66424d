internal import TextFormats

/// The format of a file of samples.
enum FileFormat {
    /// OpenMetrics, or Prometheus' text format with timestamps.
    case text
    /// JSON lines, as VictoriaMetrics or Engram export them.
    case jsonLines
    case influx
    /// One OTLP request per line, encoded as JSON.
    case otlp

    var name: String {
        switch self {
        case .text: "OpenMetrics or Prometheus' text format"
        case .jsonLines: "JSON lines"
        case .influx: "Influx lines"
        case .otlp: "OTLP in JSON"
        }
    }

    /// The maximum number of lines that are examined to detect the format.
    private static let searchedLines = 100
    private static let jsonMembers = ["metric", "values", "timestamps", "metadata"]
    private static let otlpMembers = ["resourceMetrics", "resource_metrics"]

    /// Recognises a file by its first bytes, after decompression; nil if it has none of these formats.
    ///
    /// - Throws: ``FileError`` if the file is empty, or is recognised as a format that must be converted first, such as
    ///   UTF-16.
    init?(beginning bytes: TextBytes) throws(FileError) {
        guard !bytes.isEmpty else { throw .empty }
        guard !Self.isNativeExport(bytes) else { throw .nativeExport }
        guard !TextBody.isUTF16(bytes) else { throw .utf16 }
        var parser = MetricsLineParser(
            dialect: nil,
            normalisesBounds: false,
            maximumLabels: FileSource.maximumLabels
        )
        var (previous, next): ([UInt8], Int) = ([], 0)
        for line in bytes.split(separator: 0x0a, maxSplits: Self.searchedLines).prefix(
            Self.searchedLines
        ) where line.startIndex >= next {
            // Compare only printable ASCII characters, so that white space and a byte-order mark are ignored.
            let marks = Array(line.prefix(200).filter { $0 > 0x20 && $0 < 0x80 })
            if Self.jsonMembers.contains(where: { marks.starts(with: "{\"\($0)\":".utf8) }) {
                self = .jsonLines
                return
            }
            if Self.otlpMembers.contains(where: { marks.starts(with: "{\"\($0)\":".utf8) }) {
                self = .otlp
                return
            }
            if previous == [UInt8(ascii: "{")],
                (["metric"] + Self.otlpMembers).contains(where: {
                    marks.starts(with: "\"\($0)\":".utf8)
                })
            {
                throw .indentedJSON
            }
            previous = marks
            switch try? parser.read(TextBytes(rebasing: line)) {
            case .sample, .description, .end:
                self = .text
                return
            case nil:
                let rest = TextBytes(rebasing: bytes[line.startIndex...])
                if InfluxFormat.beginsWithPoint(rest) {
                    self = .influx
                    return
                }
                // If the line begins an invalid Influx point, skip the whole point. A string field of the point may
                // span several lines, and those lines could be mistaken for any file format.
                next = line.startIndex + (InfluxFormat.sizeOfFaultyPoint(in: rest) ?? 0)
            case .nothing: continue
            }
        }
        return nil
    }

    /// Whether the bytes begin like VictoriaMetrics' native export.
    ///
    /// That format starts with two 8-byte times and the 4-byte size of a name, all big-endian.
    private static func isNativeExport(_ bytes: TextBytes) -> Bool {
        bytes.count > 20 && [0, 1, 8, 9, 16, 17].allSatisfy { bytes[$0] == 0 }
            && bytes[10..<16].contains { $0 != 0 } && bytes[18..<20].contains { $0 != 0 }
    }
}
