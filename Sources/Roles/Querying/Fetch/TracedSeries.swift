internal import MetricsModel
internal import PromQL
internal import Synchronization

/// Wraps the series of one selector, so that the query's trace can show how much of their data was read.
final class TracedSeries: SizedSource, SenderSource {
    private let base: any SizedSource
    private let readCount = Atomic(0)

    init(_ base: any SizedSource) { self.base = base }

    /// The number of samples that were decoded so far.
    var samplesRead: Int { readCount.load(ordering: .relaxed) }

    var count: Int { base.count }

    var size: Int { base.size }

    var seriesCount: Int { base.seriesCount }

    func labels(at index: Int) -> Labels { base.labels(at: index) }

    func senders(of index: Int) -> [Int] { (base as? any SenderSource)?.senders(of: index) ?? [] }

    func place(at index: Int) -> UInt64 { base.place(at: index) }

    func withKey(at index: Int, _ body: (UnsafeBufferPointer<UInt8>) -> Void) {
        base.withKey(at: index, body)
    }

    func withName(at index: Int, _ body: (UnsafeBufferPointer<UInt8>) -> Void) {
        base.withName(at: index, body)
    }

    func keys(_ projection: LabelProjection) -> any SeriesKeys { base.keys(projection) }

    func hasLabels(in names: LabelNameSet) -> Bool { base.hasLabels(in: names) }

    func read(_ index: Int, into columns: inout SampleColumns) throws {
        try read(index, needed: .all, into: &columns)
    }

    func read(_ index: Int, needed: NeededValues, into columns: inout SampleColumns) throws {
        try base.read(index, needed: needed, into: &columns)
        readCount.wrappingAdd(columns.count, ordering: .relaxed)
    }

    func read(_ index: Int, in windows: SampleWindows, into columns: inout SampleColumns) throws {
        try base.read(index, in: windows, into: &columns)
        readCount.wrappingAdd(columns.count, ordering: .relaxed)
    }

    var hasSummaries: Bool { base.hasSummaries }

    func read(
        _ index: Int,
        summarizing fact: SummaryFact,
        in windows: SampleWindows?,
        into columns: inout SampleColumns,
        omitted: inout [OmittedSamples]
    ) throws {
        try base.read(index, summarizing: fact, in: windows, into: &columns, omitted: &omitted)
        readCount.wrappingAdd(columns.count, ordering: .relaxed)
    }

    func readValues(
        _ index: Int,
        into values: inout [Double],
        _ times: inout [UInt8],
        accept: (_ values: [Double], _ times: [UInt8]) -> Bool
    ) throws -> Bool {
        guard try base.readValues(index, into: &values, &times, accept: accept) else {
            return false
        }
        readCount.wrappingAdd(values.count, ordering: .relaxed)
        return true
    }
}
