import Importing
import MetricsModel

/// A source that has its series in memory.
final class MemorySource: ImportSource {
    var series: [TenantID?: [SourceSeries]]
    var metadata: [MetricMetadata] = []
    /// Called after the series of a day were handed over.
    var afterDay: (SourceDay, ImportContext) throws -> Void = { _, _ in }
    private(set) var readDays: [Int64] = []

    let description = "a source in memory"

    init(_ series: [SourceSeries]) { self.series = [nil: series] }

    func days(for context: ImportContext) -> [SourceDay] {
        for entry in metadata { context.add(entry) }
        return series.flatMap { tenant, series in
            let times = series.flatMap { $0.samples.timestamps + $0.samples.histograms.timestamps }
            return Dictionary(grouping: times, by: SourceDay.number).map { number, times in
                SourceDay(
                    tenant: tenant,
                    number: number,
                    work: times.count,
                    version: "\(times.count)"
                )
            }
        }
    }

    func read(
        _ day: SourceDay,
        for context: ImportContext,
        into receive: (SourceSeries) throws -> Void
    ) throws {
        readDays.append(day.number)
        for one in series[day.tenant] ?? [] { try receive(one) }
        try afterDay(day, context)
    }
}

extension SampleColumns {
    /// A counter that is the number of seconds since the start of the test's first day.
    static func counting(_ times: some Sequence<Int64>, plus offset: Double = 0) -> SampleColumns {
        let times = Array(times)
        return SampleColumns(
            timestamps: times,
            values: times.map { Double($0 - ImportRig.start) / 1000 + offset }
        )
    }

    /// The samples as strings that tests can compare.
    var comparable: [String] {
        func start(_ starts: [Int64], _ index: Int) -> Int64 { starts.isEmpty ? 0 : starts[index] }
        return timestamps.indices.map {
            "\(timestamps[$0]) \(values[$0].bitPattern) \(start(startTimestamps, $0))"
        }
            + histograms.timestamps.indices.map {
                "\(histograms.timestamps[$0]) \(histograms.values[$0].positive.counts) "
                    + "\(start(histograms.startTimestamps, $0))"
            }
    }
}
