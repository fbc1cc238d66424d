public import MetricsModel

/// The series of one selector.
///
/// Their samples are decoded only when the evaluation needs them.
///
/// An evaluation reads several series at the same time, on different threads. Most series are read exactly once.
public protocol SeriesSource: Sendable {
    var count: Int { get }

    /// The labels of a series.
    ///
    /// All series have different labels.
    ///
    /// The series may be in any order, but the order must depend only on the series themselves, because it determines
    /// the order in which results are added up.
    func labels(at index: Int) -> Labels

    /// Returns a number that sets the position of a series among all possible series, called its *place*.
    ///
    /// Places ascend with `index` and are spread evenly over `UInt64`. Aggregations first add up the series within
    /// fixed ranges of places, and then add up these partial sums.
    ///
    /// A place should not depend on the other series. The order of the additions at one step, and thus their rounding,
    /// then does not depend on series that have samples only at other steps.
    func place(at index: Int) -> UInt64

    /// Calls the body with the canonical key of a series' labels.
    func withKey(at index: Int, _ body: (UnsafeBufferPointer<UInt8>) -> Void)

    /// Calls the body with the metric name of a series; it is empty if there is none.
    func withName(at index: Int, _ body: (UnsafeBufferPointer<UInt8>) -> Void)

    /// Returns an object that writes the key of a series, without the labels that `projection` drops.
    func keys(_ projection: LabelProjection) -> any SeriesKeys

    /// Whether any series has a label with one of these names.
    func hasLabels(in names: LabelNameSet) -> Bool

    /// Replaces the content of `columns` by the samples of a series.
    ///
    /// Samples outside of the planned range may be included; they have no effect.
    ///
    /// - Throws: The reason why the samples cannot be read. The query then fails with it.
    func read(_ index: Int, into columns: inout SampleColumns) throws

    /// Reads a series; if `needed` is `markers`, every float except the staleness markers may be returned as 0.
    func read(_ index: Int, needed: NeededValues, into columns: inout SampleColumns) throws

    /// Reads a series, and may omit the floats between the windows.
    func read(_ index: Int, in windows: SampleWindows, into columns: inout SampleColumns) throws

    /// Whether reads omit samples that the plan does not need; see `docs/design/summaries.md`.
    var hasSummaries: Bool { get }

    /// Reads a series for a range function; used only if the source has summaries.
    ///
    /// - Parameters:
    ///   - windows: If not nil, floats between the windows may be dropped without an entry in `omitted`.
    ///   - omitted: Replaced by the runs of samples that summaries have omitted, in order of time. They are runs of
    ///     histograms if the series has any histograms, and otherwise runs of floats.
    func read(
        _ index: Int,
        summarizing fact: SummaryFact,
        in windows: SampleWindows?,
        into columns: inout SampleColumns,
        omitted: inout [OmittedSamples]
    ) throws

    /// Reads the floats of a series without decoding their timestamps.
    ///
    /// This is possible only if the series has neither histograms nor start timestamps.
    ///
    /// Timestamps take as long to decode as values. All series of a scrape have the same timestamps, so the caller can
    /// decode them once and reuse them.
    ///
    /// - Parameters:
    ///   - values: Replaced by the floats.
    ///   - times: Replaced by the encoded timestamps; equal bytes imply equal timestamps.
    ///   - accept: Returns whether the caller can use these values and encoded timestamps.
    /// - Returns: false if the caller must instead read the series with its decoded timestamps.
    func readValues(
        _ index: Int,
        into values: inout [Double],
        _ times: inout [UInt8],
        accept: (_ values: [Double], _ times: [UInt8]) -> Bool
    ) throws -> Bool
}

extension SeriesSource {
    public func readValues(
        _ index: Int,
        into values: inout [Double],
        _ times: inout [UInt8],
        accept: (_ values: [Double], _ times: [UInt8]) -> Bool
    ) throws -> Bool { false }

    public var hasSummaries: Bool { false }

    public func read(
        _ index: Int,
        summarizing fact: SummaryFact,
        in windows: SampleWindows?,
        into columns: inout SampleColumns,
        omitted: inout [OmittedSamples]
    ) throws {
        omitted.removeAll(keepingCapacity: true)
        try read(index, into: &columns)
    }

    /// By default, the place of a series is derived from its index and the number of series.
    public func place(at index: Int) -> UInt64 { .place(of: index, in: count) }

    public func withKey(at index: Int, _ body: (UnsafeBufferPointer<UInt8>) -> Void) {
        labels(at: index).key.withUnsafeBufferPointer(body)
    }

    public func read(
        _ index: Int,
        needed: NeededValues,
        into columns: inout SampleColumns
    ) throws {
        try read(index, into: &columns)
    }

    public func read(
        _ index: Int,
        in windows: SampleWindows,
        into columns: inout SampleColumns
    ) throws {
        try read(index, into: &columns)
    }

    public func withName(at index: Int, _ body: (UnsafeBufferPointer<UInt8>) -> Void) {
        labels(at: index).withValue(of: Labels.metricName, body)
    }

    public func keys(_ projection: LabelProjection) -> any SeriesKeys {
        ProjectedKeys(source: self, projection: projection)
    }

    public func hasLabels(in names: LabelNameSet) -> Bool {
        var found = false
        for index in 0..<count where !found {
            withKey(at: index) { found = names.containsName(of: $0) }
        }
        return found
    }
}

extension UInt64 {
    /// Derives the place of an element from its index alone.
    ///
    /// - Precondition: `index` is less than `count`.
    static func place(of index: Int, in count: Int) -> UInt64 {
        UInt64(count).dividingFullWidth((UInt64(index), 0)).quotient
    }
}

extension LabelNameSet {
    /// The label that marks a series of deltas, for which `rate` adds up all samples.
    package static var temporality: LabelNameSet { DeltaWindow.label }
}

/// Writes the key of a series of a source, leaving out the labels that a ``LabelProjection`` drops.
public protocol SeriesKeys: Sendable {
    /// Appends the canonical key of the series at `index`.
    func append(_ index: Int, to key: inout [UInt8])
}

/// Makes the keys from the labels of each series.
private struct ProjectedKeys<Source: SeriesSource>: SeriesKeys {
    let source: Source
    let projection: LabelProjection

    func append(_ index: Int, to key: inout [UInt8]) {
        guard !projection.isEmpty else { return }
        source.withKey(at: index) { projection.project($0, into: &key) }
    }
}

/// Series whose samples are in memory.
public struct SeriesList: SeriesSource {
    private let series: [SeriesSamples]

    /// - Precondition: All series have different labels.
    public init(_ series: [SeriesSamples]) {
        self.series = series
    }

    public var count: Int { series.count }

    public func labels(at index: Int) -> Labels { series[index].labels }

    public func read(_ index: Int, into columns: inout SampleColumns) {
        columns = series[index].samples
    }
}
