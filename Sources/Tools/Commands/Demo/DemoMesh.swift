internal import Glibc
internal import MetricsModel

/// The series of the made-up mesh; each value is a function of its time alone.
///
/// All times are milliseconds since the Unix epoch.
struct DemoMesh: Sendable {
    struct Series {
        var labels: Labels
        var samples: SampleColumns
        var exemplars: [Exemplar] = []
    }

    /// The time between recent samples.
    static let interval: Int64 = 15_000
    /// The time between the oldest samples; every range of five minutes has two.
    private static let sparseInterval: Int64 = 150_000
    /// How long samples count as recent; only these have exemplars.
    private static let recent: Int64 = 3_600_000
    /// With this much more age, the time between samples grows by the factor e.
    ///
    /// `rate` takes a gap that is a tenth longer than its neighbours for the beginning of a series.
    private static let thinning = 75.0 * 60_000
    /// How long counters have counted before the first sample, because `rate` extrapolates less near 0.
    private static let headStart: Int64 = 30 * 86_400_000
    /// How long before the start the incident began.
    private static let incidentAge: Int64 = 20 * 60_000
    /// The median duration of requests that wait for the failing workload.
    private static let delay = 650.0
    /// The median size of a request in bytes.
    private static let requestSize = 420.0

    static let metadata = [
        ("istio_requests_total", MetricMetadata.Kind.counter, "Requests that a proxy has handled"),
        ("istio_request_duration_milliseconds", .histogram, "Durations of requests"),
        ("istio_request_bytes", .histogram, "Sizes of requests"),
        ("istio_response_bytes", .histogram, "Sizes of responses"),
        ("istio_tcp_sent_bytes_total", .counter, "Bytes that a server has sent by TCP"),
        ("istio_tcp_received_bytes_total", .counter, "Bytes that a server has received by TCP"),
    ].map { MetricMetadata(name: $0, kind: $1, help: "\($2) (made up).") }

    /// How much of the past there is.
    private let past: Int64
    /// When the past begins.
    private let beginning: Int64
    let incidentStart: Int64

    init(startedAt start: Int64, past: Int64) {
        self.past = past
        beginning = start - past
        incidentStart = (start - Self.incidentAge) / Self.interval * Self.interval
    }

    /// The times of the samples that are due; after a long pause, only those within the length of the past.
    func times(after last: Int64 = 0, through now: Int64) -> [Int64] {
        let oldest = max(last, beginning, now - past)
        var (times, time) = ([Int64](), now / Self.interval * Self.interval)
        while time > oldest {
            times.append(time)
            let factor = exp(Double(max(0, now - time - Self.recent)) / Self.thinning)
            time -= Int64(min(Double(Self.sparseInterval), Double(Self.interval) * factor))
        }
        return times.reversed()
    }

    /// The series of one flow at some of the ``times(after:through:)``.
    ///
    /// - Parameter number: The index of the flow in ``DemoFlow/mesh``.
    func series(ofFlow number: Int, at times: [Int64]) -> [Series] {
        let flow = DemoFlow.mesh[number]
        guard let first = times.first else { return [] }
        // Exemplars need the counts before the first time too.
        let allTimes = [first - Self.interval] + times
        let durations = DemoHistogram(
            bounds: DemoHistogram.durationBounds,
            of: kinds(of: flow, DemoVolume(seed: number), at: allTimes),
            count: allTimes.count
        )
        let columns =
            flow.outcome == .tcp
            ? Self.tcpColumns(of: flow, queries: durations.counts)
            : Self.requestColumns(of: flow, durations, Self.exemplars(durations, allTimes, number))
        return flow.reports.flatMap { labels in
            columns.map { column in
                Series(
                    labels: labels.setting(Labels.metricName, to: column.name).setting(
                        "le",
                        to: column.bound
                    ),
                    samples: SampleColumns(
                        timestamps: times,
                        values: Array(column.values.dropFirst())
                    ),
                    exemplars: column.exemplars
                )
            }
        }
    }

    /// Splits requests into usual ones, slower ones, and those that the incident delays.
    private func kinds(
        of flow: DemoFlow,
        _ volume: DemoVolume,
        at times: [Int64]
    ) -> [DemoHistogram.Kind] {
        let (origin, change) = (beginning - Self.headStart, incidentStart)
        let rate = flow.incidentRate ?? flow.rate
        /// The requests until each time, at one rate before the incident and at another during it.
        func totals(_ before: Double, _ during: Double, _ integral: (Int64) -> Double) -> [Double] {
            let (atOrigin, atChange) = (integral(origin), integral(change))
            return times.map { time in
                time <= change
                    ? before * (integral(time) - atOrigin)
                    : before * (atChange - atOrigin) + during * (integral(time) - atChange)
            }
        }
        let prompt = rate * (1 - flow.delayedShare)
        let all = totals(flow.rate, prompt, volume.total)
        let busy = totals(flow.rate, prompt, volume.busy)
        return [
            .init(median: flow.duration, totals: zip(all, busy).map(-)),
            .init(median: flow.duration * 1.7, totals: busy),
            .init(
                median: flow.duration + Self.delay,
                totals: totals(0, rate - prompt, volume.total)
            ),
        ]
    }

    /// For each bucket, the slowest request of some recent intervals.
    private static func exemplars(
        _ durations: DemoHistogram,
        _ times: [Int64],
        _ flow: Int
    ) -> [[Exemplar]] {
        var exemplars = [[Exemplar]](repeating: [], count: durations.buckets.count)
        for index in times.indices.dropFirst() where times[index] - times[index - 1] == interval {
            let random = scrambled(UInt64(times[index]) + UInt64(flow))
            guard random >> 40 & 3 == 0, let bucket = durations.highestGrown(at: index) else {
                continue
            }
            let lower = bucket == 0 ? 0 : durations.bounds[bucket - 1]
            let part = Double((random >> 8) % 600 + 1) / 1000
            let id = [random, scrambled(random)].map { number in
                ("000000000000000" + String(number, radix: 16)).suffix(16)
            }.joined()
            exemplars[bucket].append(
                Exemplar(
                    labels: ["trace_id": String(id)],
                    timestamp: times[index] - Int64((random >> 24) % UInt64(interval)),
                    value: ((lower + part * (durations.bounds[bucket] - lower)) * 10).rounded(.up)
                        / 10
                )
            )
        }
        return exemplars
    }

    /// A number that looks random.
    private static func scrambled(_ number: UInt64) -> UInt64 {
        (0..<3).reduce(number) { value, _ in (value ^ value >> 31) &* 0x9E37_79B9_7F4A_7C15 }
    }

    private static func tcpColumns(of flow: DemoFlow, queries: [Double]) -> [Column] {
        [
            Column(
                name: "istio_tcp_sent_bytes_total",
                values: queries.map { $0 * flow.responseSize }
            ),
            Column(
                name: "istio_tcp_received_bytes_total",
                values: queries.map { $0 * requestSize }
            ),
        ]
    }

    private static func requestColumns(
        of flow: DemoFlow,
        _ durations: DemoHistogram,
        _ exemplars: [[Exemplar]]
    ) -> [Column] {
        var timed = columns("istio_request_duration_milliseconds", durations)
        for (bucket, exemplars) in exemplars.enumerated() { timed[bucket].exemplars = exemplars }
        let sizes = [
            ("istio_request_bytes", requestSize), ("istio_response_bytes", flow.responseSize),
        ]
        return [Column(name: "istio_requests_total", values: durations.counts)] + timed
            + sizes.flatMap {
                columns(
                    $0,
                    DemoHistogram(
                        bounds: DemoHistogram.sizeBounds,
                        counts: durations.counts,
                        median: $1
                    )
                )
            }
    }

    /// The buckets in their order, then sum and count.
    private static func columns(_ name: String, _ histogram: DemoHistogram) -> [Column] {
        zip(histogram.bounds.map { "\($0)" } + ["+Inf"], histogram.buckets).map {
            Column(name: name + "_bucket", bound: $0, values: $1)
        } + [
            Column(name: name + "_sum", values: histogram.sums),
            Column(name: name + "_count", values: histogram.counts),
        ]
    }

    /// The values of one series, which are the same for both reporters.
    private struct Column {
        var name: String
        /// The label `le`; empty if there is none.
        var bound = ""
        var values: [Double]
        var exemplars: [Exemplar] = []
    }
}
