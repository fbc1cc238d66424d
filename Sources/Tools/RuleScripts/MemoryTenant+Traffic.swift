internal import ClusterInterface
package import MetricsModel
package import PromQL
package import Traffic

extension MemoryTenant: TrafficReader {
    package func readTraffic<Value: Sendable>(
        of tenant: TenantID,
        at time: Int64,
        for purpose: String,
        _ body: @escaping @Sendable (any TrafficStorage) async throws -> Value
    ) async throws -> Value { try await body(self) }
}

extension MemoryTenant: TrafficStorage {
    package var memory: MemoryAccount { .unbounded() }

    package var isWholeTenant: Bool { true }

    package func mayLackSamples(in range: TimeRange) -> Bool { false }

    package func lossWarning(in range: TimeRange) -> String? { nil }

    package func removals(of selectors: [[LabelMatcher]], in range: TimeRange) -> Removals {
        Removals()
    }

    package func blocks(
        with selectors: [[LabelMatcher]],
        in range: TimeRange
    ) -> [(range: TimeRange, sampleCount: Int)] { [] }

    package func hasUnflushedSamples(of selectors: [[LabelMatcher]], in range: TimeRange) -> Bool {
        selectors.contains { !matching($0, in: range).isEmpty }
    }

    package func series(
        _ matchers: [LabelMatcher],
        in range: TimeRange,
        use: SummaryUse?,
        memory: MemoryAccount
    ) -> any SeriesSource {
        SeriesList(
            matching(matchers, in: range).map { series in
                var samples = series.samples
                samples.removeAll { !range.contains($0) }
                return SeriesSamples(labels: series.labels, samples: samples)
            }
        )
    }

    package func values(
        of label: String,
        matching matchers: [LabelMatcher],
        in range: TimeRange
    ) -> [String] {
        matching(matchers, in: range).compactMap { $0.labels.value(of: label) }.distinctByBytes()
    }

    package func seriesLabels(_ matchers: [LabelMatcher], in range: TimeRange) -> [Labels] {
        matching(matchers, in: range).map(\.labels)
    }

    /// The input of a rule test has no exemplars.
    package func exemplars(
        _ matchers: [LabelMatcher],
        in range: TimeRange
    ) -> [(Labels, [Exemplar])] { [] }

    package func giveWay() throws { try Task.checkCancellation() }

    package func compute<Value: Sendable>(
        _ work: @escaping @Sendable (_ check: () throws -> Void) throws -> Value
    ) throws -> Value {
        try work(giveWay)
    }

    private func matching(_ matchers: [LabelMatcher], in range: TimeRange) -> [SampledSeries] {
        contents.filter { series in
            matchers.allMatch(series.labels)
                && [series.samples.timestamps, series.samples.histograms.timestamps].contains {
                    $0.contains(where: range.contains)
                }
        }
    }
}
