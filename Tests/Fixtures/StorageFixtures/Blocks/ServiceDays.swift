import BlockFormat
import ClusterInterface
import Compaction
import EmbeddedStorage
import MetricsModel
import PromQL
import Querying
import StorageSchema

/// Builds one-day blocks with the metric `requests` of five services, and queries one of the services.
enum ServiceDays {
    static let day: Int64 = 86_400_000

    static func querier(
        _ place: StoreFixture,
        change: (inout QueryingSettings) -> Void = { _ in }
    ) -> Querier {
        var settings = QueryingSettings()
        change(&settings)
        settings.now = { StoreFixture.now }
        settings.bucketAge = Self.day
        return Querier(
            settings: settings,
            directory: NoIngesters(),
            store: place.store,
            deletions: place.store,
            workers: InlineWorkers()
        )
    }

    static func ask(_ querier: Querier, _ times: Range<Int64>) async throws -> [[Double]] {
        let request = QueryRequest(
            tenants: TenantSet(.anonymous),
            text: #"sum(rate(requests{service="s3"}[2h]))"#,
            start: times.lowerBound,
            end: times.upperBound,
            step: 3_600_000,
            features: .standard
        )
        guard case .matrix(let series) = try await querier.query(request).value else { return [] }
        return series.map(\.values)
    }

    static func block(at start: Int64) throws -> NewBlock {
        var builder = BlockBuilder(range: TimeRange(start: start, end: start + day))
        let times = Array(stride(from: start, to: start + day, by: 3_600_000))
        for number in 0..<20 {
            let labels = Labels([
                ("__name__", "requests"), ("pod", "p\(number)"), ("service", "s\(number % 5)"),
            ])
            builder.add(
                labels: labels,
                fingerprint: Fingerprint(seed: TenantSeed(.anonymous), labels: labels),
                samples: SampleColumns(timestamps: times, values: times.map { Double($0 / 1000) })
            )
        }
        return NewBlock(try builder.finish(), of: .anonymous, level: 2)
    }
}
