package import MetricsModel
package import RemoteReading

/// Writes the files of one export format.
///
/// The output appears complete to readers only after ``finish()``.
package protocol ExportOutput: AnyObject {
    /// Whether the format can hold exemplars and metric metadata.
    var holdsAnnotations: Bool { get }
    /// The number of samples that were written.
    var sampleCount: Int { get }
    /// The number of bytes that were written.
    var size: Int { get }
    /// The number of samples that were omitted because the format cannot hold them; stale markers are not counted.
    var omittedCount: Int { get }
    /// Notes about data that the format cannot hold, and hints for readers of the output.
    var notes: [String] { get }

    /// Adds the metadata of a metric; call this method before adding the metric's first series.
    func add(_ metadata: MetricMetadata)
    /// Adds a part of a series; its samples must be later than all samples of that series that were added before.
    func add(_ series: HistoryReader.Series) throws
    /// Ends a UTC day.
    func endDay() throws
    func finish() throws
    /// Removes what was written, or marks it as unfinished.
    func discard()
}
