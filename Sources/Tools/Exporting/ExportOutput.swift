package import MetricsModel
package import RemoteReading

/// Writes the files of one export format.
///
/// The output appears complete to readers only after ``finish()``.
package protocol ExportOutput: AnyObject {
    /// Whether the format has exemplars and metadata.
    var holdsAnnotations: Bool { get }
    /// The number of samples that were written.
    var sampleCount: Int { get }
    /// The number of bytes that were written.
    var size: Int { get }
    /// Samples that the format cannot hold, not counting stale markers.
    var omittedCount: Int { get }
    /// Notes about data that the format cannot hold, and hints for readers of the output.
    var notes: [String] { get }

    /// Adds metadata before the first series that it describes.
    func add(_ metadata: MetricMetadata)
    /// Adds a part of a series; it must be later in time than the parts of that series that were added before.
    func add(_ series: HistoryReader.Series) throws
    /// Ends a UTC day.
    func endDay() throws
    func finish() throws
    /// Removes what was written, or marks it as unfinished.
    func discard()
}
