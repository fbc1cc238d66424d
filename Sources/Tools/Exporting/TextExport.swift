package import MetricsModel
package import RemoteReading
package import TextFormats

/// Writes an export as OpenMetrics or JSON lines, to one file or to standard output.
package final class TextExport: ExportOutput {
    package let holdsAnnotations = true

    private var writer: any SeriesTextWriter
    private let destination: TextDestination
    private var addedCount = 0

    /// The number of buffered bytes that triggers a write.
    private static let partSize = 1 << 20

    /// - Parameter path: The path of a file that must not exist yet, or `-` for standard output.
    package init(_ path: String, writer: any SeriesTextWriter) throws {
        destination = try TextDestination(path)
        self.writer = writer
    }

    package var sampleCount: Int {
        addedCount - writer.omitted.staleMarkers - writer.omitted.histograms
    }

    package var omittedCount: Int { writer.omitted.histograms }

    package var size: Int { destination.size }

    package var notes: [String] { writer.omitted.notes }

    package func add(_ metadata: MetricMetadata) { writer.add(metadata) }

    package func add(_ series: HistoryReader.Series) throws {
        writer.add(series.labels, series.samples, exemplars: series.exemplars)
        addedCount += series.samples.count
        if writer.bytes.count >= Self.partSize { try flush() }
    }

    package func endDay() throws { try flush() }

    package func finish() throws {
        writer.finish()
        try flush()
        try destination.finish()
    }

    package func discard() { destination.discard() }

    private func flush() throws {
        try destination.append(writer.bytes)
        writer.bytes.removeAll(keepingCapacity: true)
    }
}
