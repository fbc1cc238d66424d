package import MetricsModel

/// The constants of versions 1 and 2 of the block format, which `docs/reference/formats/block.md` describes.
public enum BlockLayout {
    /// The version of blocks that contain only plain floats.
    public static let floatsVersion: UInt8 = 1
    /// The newest version; blocks with histograms or start timestamps have it.
    public static let version: UInt8 = 2
    /// A page is closed when it has this many bytes before compression.
    public static let pageTargetSize = 64 << 10
    /// The maximum size in bytes of any page before compression.
    public static let pageMaximumSize = 1 << 20
    /// The maximum size in bytes of a directory before compression.
    public static let directoryMaximumSize = 64 << 20
    /// The number of samples in a column; only the last column of a series may have fewer.
    public static let samplesPerColumn = 4096
    /// The maximum number of histograms in a chunk; a chunk holds fewer if the histograms have many buckets.
    public static let histogramsPerChunk = 256
    /// The maximum number of rows of a label table.
    static let rowsPerTable = 4096
    /// The maximum number of samples of one series in one block: one each millisecond for 24 days.
    static let maximumSamplesPerSeries = 1 << 31

    /// First bytes of every block.
    static let magic: [UInt8] = [0x45, 0x47, 0x42, 0x4B]
    /// The size of the header in bytes.
    ///
    /// The header holds the magic bytes, the version, three zero bytes, the directory's stored and uncompressed sizes,
    /// and the checksum.
    static let headerSize = 24
    /// The number of header bytes that the checksum covers in addition to the directory.
    static let checkedHeaderSize = 16

    /// Whether a merged block with this time range stores summaries of its series (see `docs/design/summaries.md`).
    ///
    /// A block of two hours or less stores none, because it is soon merged again.
    package static func getsSummaries(_ range: TimeRange) -> Bool {
        range.end.subtractingReportingOverflow(range.start).partialValue > 7_200_000
    }

    /// The number of columns for `sampleCount` samples.
    static func columnCount(of sampleCount: Int) -> Int {
        (sampleCount + samplesPerColumn - 1) / samplesPerColumn
    }
}

/// The sections of a block.
///
/// The raw value is the byte in the directory.
///
/// Readers skip the pages of unknown sections. A change that readers must not skip needs a new block version.
public enum BlockSection: UInt8, Sendable, CaseIterable {
    /// The directory itself; this case appears in errors and size reports, but never in the stored list of sections.
    case directory = 0
    /// One or more label tables for each metric.
    case labels = 1
    /// Distinct timestamp columns.
    case timestamps = 2
    /// Value columns, in the order of series.
    case values = 3
    /// Fingerprint, sample count and checksum of each series.
    case digests = 4
    /// Chunks of histograms in the order of series; since version 2.
    case histograms = 5
    /// Exemplars in the order of series, and an index of their pages.
    ///
    /// Absent if there are none.
    case exemplars = 6
    /// Metadata of the block's metrics.
    ///
    /// Absent if there is none.
    case metadata = 7
    /// Columns of start timestamps, in the order of the series that have any; since version 2.
    case starts = 8
}
