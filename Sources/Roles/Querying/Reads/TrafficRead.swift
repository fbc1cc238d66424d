internal import ClusterInterface
package import MetricsModel
internal import PromQL
package import Traffic

/// Supplies series to the `Traffic` module, within the limits of one request.
struct TrafficRead: TrafficStorage {
    let read: TenantRead
    let admission: AdmissionStage
    let memory: MemoryAccount
    /// The fetch options; nil to use `read.fetchOptions`.
    var options: TenantSelection.Options?

    /// The current time; for a rule, the rule's query time if that is earlier.
    ///
    /// A rule with a `query_offset` queries a time in the past, which gives late samples time to arrive.
    var now: Int64 { read.subject.isForRule ? min(read.now, read.subject.end) : read.now }

    var isWholeTenant: Bool { read.tenants.tenants.count == 1 && read.tenants.visible.isEmpty }

    func mayLackSamples(in range: TimeRange) async -> Bool {
        await !read.warnings(in: [range]).isEmpty
    }

    func lossWarning(in range: TimeRange) async -> String? {
        await read.warnings(in: [range]).first(where: LossWarning.matches)
    }

    func removals(of selectors: [[LabelMatcher]], in range: TimeRange) async throws -> Removals {
        let selections = try selectors.flatMap {
            try read.selectionsWithoutLossWarnings($0, in: range)
        }
        var (removals, tenants) = (Removals(), Set<TenantID>())
        let (cutoffs, memory) = (selections.map(\.cutoffs), memory)
        removals.cutoffs = cutoffs.flatMap(\.times)
        removals.keptFrom = cutoffs.map(\.ofAll).min() ?? .min
        for selection in selections where tenants.insert(selection.tenant).inserted {
            removals.retentionDigest &+= selection.retentionDigest
            let former = try await selection.formerCutoffs(matching: selectors)
            removals.cutoffs += former.ofRules
            removals.formerlyKeptFrom = max(removals.formerlyKeptFrom, former.ofBlocks)
            try await selection.forEachPageOfDeletions { page in
                guard !page.isEmpty else { return }
                removals.deletions += try await compute { check in
                    try page.map { deletion in
                        var range = deletion.range
                        range.end = max(range.start, min(range.end, deletion.finishedAt ?? .max))
                        return try DeletedSamples(deletion.selectors, in: range, memory)
                    }.filter { try $0.mayConcern(selectors, check: check) }
                }
            }
        }
        return removals
    }

    func blocks(
        with selectors: [[LabelMatcher]],
        in range: TimeRange
    ) async throws -> [(range: TimeRange, sampleCount: Int)] {
        var blocks: [(range: TimeRange, sampleCount: Int)] = []
        for selection in try selectors.flatMap({ try read.selections($0, in: range) }) {
            blocks += try await selection.blockSampleCounts()
        }
        return blocks
    }

    func hasUnflushedSamples(
        of selectors: [[LabelMatcher]],
        in range: TimeRange
    ) async throws -> Bool {
        for selection in try selectors.flatMap({ try read.selections($0, in: range) })
        where try await selection.hasRecentSamples() {
            return true
        }
        return false
    }

    func series(
        _ matchers: [LabelMatcher],
        in range: TimeRange,
        use: SummaryUse?,
        memory: MemoryAccount
    ) async throws -> any SeriesSource {
        try read.check()
        var options = options ?? read.fetchOptions
        options.summaryUse = use
        admission.recordUse(of: [matchers], by: read)
        let source = try await read.selections(matchers, in: range).samples(options, memory: memory)
        read.willRead(source.size)
        try read.checkSize(seriesCount: source.seriesCount, sampleCount: read.samples)
        return source
    }

    func values(
        of label: String,
        matching matchers: [LabelMatcher],
        in range: TimeRange
    ) async throws -> [String] {
        var values: [String] = []
        for selection in try read.selections(matchers, in: range) {
            values += try await selection.labelValues(label)
        }
        return values
    }

    func seriesLabels(_ matchers: [LabelMatcher], in range: TimeRange) async throws -> [Labels] {
        try read.check()
        var series: [Labels] = []
        for selection in try read.selectionsWithoutLossWarnings(matchers, in: range) {
            series += try await selection.series()
        }
        return series
    }

    func exemplars(
        _ matchers: [LabelMatcher],
        in range: TimeRange
    ) async throws -> [(Labels, [Exemplar])] {
        var found: [(Labels, [Exemplar])] = []
        do {
            for selection in try read.selections(matchers, in: range) {
                found += try await selection.exemplars(limit: admission.settings.maximumExemplars)
                    .map { ($0.labels, $0.exemplars) }
            }
        } catch QueryError.limit where range.end - range.start > 1000 {
            return try await exemplars(
                matchers,
                in: TimeRange(start: range.end - (range.end - range.start) / 8, end: range.end)
            )
        }
        return found
    }

    func giveWay() throws { try read.giveWay() }

    func compute<Value: Sendable>(
        _ work: @escaping @Sendable (_ check: () throws -> Void) throws -> Value
    ) async throws -> Value {
        try await read.compute(size: read.samples) { try work(read.giveWay) }
    }
}

/// The series of a ``TrafficMetric``.
struct CountedTraffic: SizedSource {
    let series: [SeriesSamples]
    let warnings: [String]

    var count: Int { series.count }

    var size: Int { series.reduce(0) { $0 + $1.samples.count } }

    func labels(at index: Int) -> Labels { series[index].labels }

    func read(_ index: Int, into columns: inout SampleColumns) { columns = series[index].samples }
}

extension Querier {
    /// Runs work that counts service traffic, treating all its reads as one request of the tenants.
    ///
    /// - Parameter purpose: The text that query lists and logs show in place of a query.
    package func readTraffic<Value: Sendable>(
        of tenants: TenantSet,
        in range: TimeRange,
        for purpose: String,
        isForRule: Bool = false,
        _ body: @escaping @Sendable (any TrafficStorage) async throws -> Value
    ) async throws -> ReadAnswer<Value> {
        var subject = QuerySubject(.services, tenants, purpose, in: range)
        subject.isForRule = isForRule
        return try await gate.run(subject) { read in
            try await body(TrafficRead(read: read, admission: self.admission, memory: read.memory))
        }
    }
}
