internal import Glibc
internal import MetricsModel

/// One proxy's request counter for one route and response, with its scraped samples.
final class ProxyCounter {
    struct Place {
        enum Reporter: Int, CaseIterable { case source, waypoint, destination }

        static let countPerPod = Reporter.allCases.count * MeshPlan.Response.allCases.count

        let reporter: Reporter
        let pod: Int
        let response: MeshPlan.Response

        init(_ reporter: Reporter, pod: Int, _ response: MeshPlan.Response) {
            (self.reporter, self.pod, self.response) = (reporter, pod, response)
        }

        var index: Int { pod * Self.countPerPod + 3 * response.rawValue + reporter.rawValue }
    }

    /// The part of the counter's state that a series exposes.
    enum Value {
        case count(times: Double)
        case sum
        case bucket(Int)
        case native
    }

    private struct Column {
        let value: Value
        let replica: Int
        let since: Int64
        var series: MeshModel.Series
    }

    /// The upper bounds of Envoy's duration buckets, in milliseconds.
    static let bounds: [Double] = [
        0.5, 1, 5, 10, 25, 50, 100, 250, 500, 1000, 2500, 5000, 10_000, 30_000, 60_000, 300_000,
        600_000, 1_800_000, 3_600_000, .infinity,
    ]

    /// The index of the workload whose rollout retires this counter; nil for a waypoint.
    let owner: Int?
    /// Whether the counter's pod has terminated.
    ///
    /// A retired counter is scraped once more, and then its series get staleness markers.
    var isRetired = false
    private var scrapesAfterEnd = [0, 0]
    private let phase: Int
    private let isNative: Bool
    private var columns: [Column] = []
    private var (count, sum) = (0.0, 0.0)
    private var buckets = bounds.map { _ in 0.0 }
    private var nativeBuckets: [Int32: Double] = [:]
    private var slowest: (milliseconds: Double, bucket: Int, trace: UInt64)?

    init(
        _ place: Place,
        on route: MeshPlan.Route,
        of plan: MeshPlan,
        generations: [Int],
        _ collection: MeshCollection
    ) {
        let workload = place.reporter == .source ? route.from : route.to
        owner = place.reporter == .waypoint ? nil : workload
        phase = (workload + place.pod) % MeshModel.phases
        isNative = collection.durations == .native
        let names = ProxySeries(
            place: place,
            route: route,
            plan: plan,
            generation: generations[workload]
        )
        let kinds = [
            (names.ofProxy(collection.durations), Int64.min),
            (names.ofSpans, collection.spansSince),
        ]
        for (all, since) in kinds where since < .max {
            for replica in collection.hasReplicas ? 0...1 : 0...0 {
                columns += all.map { labels, value in
                    let labels = labels.dropping(LabelNameSet(collection.droppedLabels))
                        .setting(
                            "prometheus_replica",
                            to: collection.hasReplicas ? "prometheus-\(replica)" : ""
                        )
                    return Column(
                        value: value,
                        replica: replica,
                        since: since,
                        series: MeshModel.Series(labels: labels)
                    )
                }
            }
        }
    }

    func observe(_ milliseconds: Double, trace: UInt64) {
        let bucket = Self.bounds.firstIndex { milliseconds <= $0 } ?? 0
        (count, sum) = (count + 1, sum + milliseconds)
        buckets[bucket] += 1
        if isNative { nativeBuckets[Int32((8 * log2(milliseconds)).rounded(.up)), default: 0] += 1 }
        if milliseconds > slowest?.milliseconds ?? 0 { slowest = (milliseconds, bucket, trace) }
    }

    func scrape(in phase: Int, at time: Int64) {
        let replica = (phase - self.phase + MeshModel.phases) % MeshModel.phases
        guard replica < 2, scrapesAfterEnd[replica] < 2 else { return }
        if isRetired { scrapesAfterEnd[replica] += 1 }
        let isStale = scrapesAfterEnd[replica] == 2
        for index in columns.indices
        where columns[index].replica == replica && columns[index].since <= time {
            let value = columns[index].value
            guard let number = number(of: value) else {
                columns[index].series.samples.histograms.append(
                    timestamp: time,
                    value: isStale ? .staleMarker : histogram,
                    start: 0
                )
                continue
            }
            columns[index].series.samples.append(
                timestamp: time,
                value: isStale ? StaleMarker.value : number,
                start: 0
            )
            guard columns[index].since > .min, let slowest, case .bucket(slowest.bucket) = value
            else { continue }
            let id = [slowest.trace, slowest.trace.byteSwapped].map {
                String($0 | 1 << 60, radix: 16)
            }.joined()
            columns[index].series.exemplars.append(
                Exemplar(labels: ["trace_id": id], timestamp: time, value: slowest.milliseconds)
            )
        }
        slowest = nil
    }

    func takeSeries() -> [MeshModel.Series] {
        columns.indices.map {
            exchange(&columns[$0].series, with: MeshModel.Series(labels: columns[$0].series.labels))
        }.filter { !$0.samples.isEmpty }
    }

    private func number(of value: Value) -> Double? {
        switch value {
        case .count(let factor): count * factor
        case .sum: sum.rounded()
        case .bucket(let index): buckets[...index].reduce(0, +)
        case .native: nil
        }
    }

    private var histogram: Histogram {
        let sorted = nativeBuckets.sorted { $0.key < $1.key }
        return Histogram(
            schema: 3,
            count: count,
            sum: sum,
            positive: .init(indexes: sorted.map(\.key), counts: sorted.map(\.value))
        )
    }
}
