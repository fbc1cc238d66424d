internal import ClusterInterface
package import MetricsModel
internal import PromQL
internal import Scheduling

/// Answers cardinality queries by counting the matching series.
///
/// The result is exact for any range, whether ingesters or blocks hold the samples.
package struct CardinalityReader: Sendable {
    let gate: ReadGate

    /// Statistics of the series in a range.
    ///
    /// - Parameters:
    ///   - matchers: A series has to match all of them; an empty list selects every series.
    ///   - limit: The maximum number of entries of each ranking.
    /// - Throws: ``QueryError``.
    package func seriesStatistics(
        of tenants: TenantSet,
        matching matchers: [LabelMatcher] = [],
        in range: TimeRange,
        limit: Int
    ) async throws -> ReadAnswer<SeriesStatistics> {
        try await count(tenants, matchers, range) { count in
            let names = count.tally.names
            var labelPairs = RankingSelection(limit: limit)
            var values = RankingSelection(limit: limit)
            var bytes = RankingSelection(limit: limit)
            for label in names {
                values.add(label.values.count) { label.name }
                bytes.add(label.size) { label.name }
                for (value, count) in zip(label.values, label.counts) {
                    labelPairs.add(count) { label.name + [UInt8(ascii: "=")] + value }
                }
            }
            let metrics = count.tally.label(named: Labels.metricName)
            return SeriesStatistics(
                seriesCount: count.tally.seriesCount,
                labelPairCount: count.tally.labelCount,
                chunkCount: count.chunkCount,
                range: count.range,
                seriesByMetric: metrics?.ranking(limit: limit) ?? CountRanking([]),
                valuesByLabel: values.finish(),
                bytesByLabel: bytes.finish(),
                seriesByLabelPair: labelPairs.finish()
            )
        }
    }

    /// The number of values of each label.
    ///
    /// - Parameter limit: The maximum number of names in the list; totals include all names.
    /// - Throws: ``QueryError``.
    package func labelNameCounts(
        of tenants: TenantSet,
        matching matchers: [LabelMatcher],
        in range: TimeRange,
        limit: Int
    ) async throws -> ReadAnswer<LabelNameCounts> {
        try await count(tenants, matchers, range) { count in
            var names = RankingSelection(limit: limit)
            for label in count.tally.names { names.add(label.values.count) { label.name } }
            return LabelNameCounts(
                valueCount: count.tally.labelCount,
                nameCount: count.tally.names.count,
                names: names.finish()
            )
        }
    }

    /// The number of series for each value of some labels.
    ///
    /// - Parameter limit: The maximum number of values listed per label; counts include all values.
    /// - Throws: ``QueryError``.
    package func labelValueCounts(
        _ names: [String],
        of tenants: TenantSet,
        matching matchers: [LabelMatcher],
        in range: TimeRange,
        limit: Int
    ) async throws -> ReadAnswer<LabelValueCounts> {
        try await count(tenants, matchers, range) { count in
            var labels = names.distinctByBytes().map { name in
                let label = count.tally.label(named: name)
                return LabelValueCounts.Label(
                    name: name,
                    valueCount: label?.values.count ?? 0,
                    seriesCount: label?.seriesCount ?? 0,
                    values: label?.ranking(limit: limit) ?? CountRanking([])
                )
            }
            labels.sort {
                $0.seriesCount == $1.seriesCount
                    ? $0.name.utf8.lexicographicallyPrecedes($1.name.utf8)
                    : $0.seriesCount > $1.seriesCount
            }
            return LabelValueCounts(seriesCount: count.tally.seriesCount, labels: labels)
        }
    }

    /// Label sets of the matching series that have samples in the range, sorted.
    ///
    /// - Throws: ``QueryError``.
    package func countedLabels(
        of tenants: TenantSet,
        matching matchers: [LabelMatcher],
        in range: TimeRange
    ) async throws -> ReadAnswer<[Labels]> {
        try await count(tenants, matchers, range, keepingLabels: true) { count in
            count.labels.sorted()
        }
    }

    /// Counts the series and builds the answer from the counts.
    private func count<Answer: Sendable>(
        _ tenants: TenantSet,
        _ matchers: [LabelMatcher],
        _ range: TimeRange,
        keepingLabels: Bool = false,
        _ answer: @escaping @Sendable (SeriesCount) throws -> Answer
    ) async throws -> ReadAnswer<Answer> {
        try await gate.run(QuerySubject(.cardinality, tenants, matching: [matchers], in: range)) {
            read in
            try read.charge([matchers])
            var count = SeriesCount(
                CardinalityTally(
                    maximumSeries: gate.settings.maximumCountedSeries,
                    memory: read.memory
                ),
                memory: read.memory,
                keepingLabels: keepingLabels
            )
            for selection in try read.selections(matchers, in: range) {
                let tenant = tenants.isFederated ? selection.tenant : nil
                try await selection.countedSeries { try count.add($0, of: tenant) }
            }
            return try await read.compute { [count] in try answer(count) }
        }
    }
}

/// The counts so far.
struct SeriesCount: Sendable {
    private(set) var tally: CardinalityTally
    private(set) var chunkCount = 0
    private(set) var range = TimeRange(start: 0, end: 0)
    /// The label sets of the counted series; empty unless `keepingLabels` is set.
    private(set) var labels: [Labels] = []
    private let memory: MemoryAccount
    private let keepingLabels: Bool

    init(_ tally: CardinalityTally, memory: MemoryAccount, keepingLabels: Bool) {
        self.tally = tally
        self.memory = memory
        self.keepingLabels = keepingLabels
    }

    /// - Parameter tenant: The tenant that the series belong to if the answer is for several tenants; otherwise nil.
    mutating func add(_ piece: CountedSeries, of tenant: TenantID?) throws {
        chunkCount += piece.chunkCount
        range = range.union(piece.range)
        guard keepingLabels else { return try tally.add(piece.columns, tenant: tenant) }
        var found: [Labels] = []
        try tally.add(piece.columns, tenant: tenant) { [memory] series in
            let labels = try Self.labels(series, of: piece.columns)
            // A piece stores each label value only once. The label sets built from it can therefore be far larger than
            // the piece, so they are charged separately.
            try memory.charge(labels.sizeInList)
            found.append(tenant.map { TenantSet.labels(labels, of: $0) } ?? labels)
        }
        labels += found
    }

    /// Builds and validates the labels of a series.
    ///
    /// Columns come from other processes, so invalid labels must fail the query instead of crashing the process.
    static func labels(_ series: Int, of columns: LabelColumns) throws -> Labels {
        do throws(LabelsError) {
            return try Labels(validating: columns.key(of: series))
        } catch {
            throw QueryError.damaged("an ingester's response has invalid labels: \(error)")
        }
    }
}
