package import CoreMetrics
import Synchronization

/// The swift-metrics backend that holds the metrics of this process for `/metrics`.
///
/// Handlers with the same name and labels share one series. All series with one metric name must be of the same kind,
/// such as counter or gauge. A new series is not exposed if its kind differs from that of the existing series with its
/// name, or if its name already has ``maxSeriesPerName`` series. The counter ``droppedSeriesName`` counts the series
/// that are not exposed.
package final class PrometheusMetricsRegistry: MetricsFactory, Sendable {
    /// The name of the counter of series that are not exposed.
    package static let droppedSeriesName = "engram_telemetry_series_dropped_total"

    private struct Family {
        let kind: MetricFamily.Kind
        var series: [[MetricLabel]: any MetricSeriesStorage] = [:]
    }

    private struct State {
        var families: [String: Family] = [:]
        var collectors: [@Sendable () -> [MetricFamily]] = []
    }

    /// Largest number of series with the same name.
    package let maxSeriesPerName: Int
    private let buckets: [Double]
    private let state = Mutex(State())
    private let dropped = CounterSeries()

    /// The default bucket bounds in seconds, which cover durations from a lock wait to a long query.
    package static let secondsBuckets: [Double] = [
        0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60, 120,
    ]

    /// - Parameter buckets: Upper bounds of all histograms, ascending, without infinity.
    package init(maxSeriesPerName: Int = 20_000, buckets: [Double] = secondsBuckets) {
        self.maxSeriesPerName = maxSeriesPerName
        self.buckets = buckets
    }

    /// Adds metrics that are computed at each scrape; the closure must not block for long.
    ///
    /// Their names must differ from those of the metrics created through swift-metrics, and from those of other
    /// collectors.
    package func addCollector(_ collect: @escaping @Sendable () -> [MetricFamily]) {
        state.withLock { $0.collectors.append(collect) }
    }

    /// Returns a snapshot of all metrics, sorted by name and then by labels.
    package func families() -> [MetricFamily] {
        let (live, collectors) = state.withLock { ($0.families, $0.collectors) }
        var families = live.map { name, family in
            MetricFamily(
                name: name,
                help: MetricHelp.text(of: name),
                kind: family.kind,
                series: family.series
                    .sorted { $0.key.lexicographicallyPrecedes($1.key) }
                    .flatMap { labels, series in series.lines(labels: labels) }
            )
        }
        for collect in collectors { families += collect() }
        families.append(
            MetricFamily(
                name: Self.droppedSeriesName,
                help: "Series that are not exposed: too many of one name, or another kind.",
                kind: .counter,
                series: dropped.lines(labels: [])
            )
        )
        return families.sorted { $0.name < $1.name }
    }

    /// The body of `/metrics`.
    package func render() -> String { PrometheusText.render(families()) }

    /// All metrics as samples, as a scrape would return them.
    package func samples() -> [(name: String, labels: [MetricLabel], value: Double)] {
        families().flatMap { family in
            family.series.map { (family.name + $0.suffix, $0.labels, $0.value.asDouble) }
        }
    }

    // MARK: swift-metrics

    package func makeCounter(label: String, dimensions: [(String, String)]) -> any CounterHandler {
        series(label, dimensions, .counter) { _ in CounterSeries() }
    }

    package func makeFloatingPointCounter(
        label: String,
        dimensions: [(String, String)]
    ) -> any FloatingPointCounterHandler {
        series(label, dimensions, .counter) { _ in CounterSeries() }
    }

    package func makeMeter(label: String, dimensions: [(String, String)]) -> any MeterHandler {
        series(label, dimensions, .gauge) { _ in GaugeSeries() }
    }

    package func makeRecorder(
        label: String,
        dimensions: [(String, String)],
        aggregate: Bool
    ) -> any RecorderHandler {
        guard aggregate else { return series(label, dimensions, .gauge) { _ in GaugeSeries() } }
        return series(label, dimensions, .histogram) { BucketedHistogram(bounds: $0) }
    }

    package func makeTimer(label: String, dimensions: [(String, String)]) -> any TimerHandler {
        series(label, dimensions, .histogram) { BucketedHistogram(bounds: $0) }
    }

    package func destroyCounter(_ handler: any CounterHandler) { remove(handler) }

    package func destroyFloatingPointCounter(_ handler: any FloatingPointCounterHandler) {
        remove(handler)
    }

    package func destroyMeter(_ handler: any MeterHandler) { remove(handler) }

    package func destroyRecorder(_ handler: any RecorderHandler) { remove(handler) }

    package func destroyTimer(_ handler: any TimerHandler) { remove(handler) }

    /// Finds or creates a series.
    ///
    /// If the series cannot be exposed, it is counted as dropped. The caller can still record values in such a series.
    private func series<Storage: MetricSeriesStorage>(
        _ label: String,
        _ dimensions: [(String, String)],
        _ kind: MetricFamily.Kind,
        make: (_ bounds: [Double]) -> Storage
    ) -> Storage {
        let name = MetricName.metric(label)
        let labels = Dictionary(dimensions.map { (MetricName.label($0), $1) }) { _, last in last }
            .map { MetricLabel($0, $1) }.sorted()
        return state.withLock { state in
            var family = state.families[name] ?? Family(kind: kind)
            if family.kind == kind, let known = family.series[labels] as? Storage { return known }
            let fresh = make(buckets)
            guard family.kind == kind, family.series.count < maxSeriesPerName else {
                dropped.increment(by: Int64(1))
                return fresh
            }
            // Remove the family from the dictionary first, so that adding a series does not copy the family.
            state.families[name] = nil
            family.series[labels] = fresh
            state.families[name] = family
            return fresh
        }
    }

    private func remove(_ handler: AnyObject) {
        state.withLock { state in
            for (name, family) in state.families {
                guard let labels = family.series.first(where: { $0.value === handler })?.key else {
                    continue
                }
                state.families[name]?.series[labels] = nil
                return
            }
        }
    }
}
