import JSONCoding
import MetricsModel
import QueryScripts
import Ruling
import TestSupport
import Testing

@Suite struct BucketPairingTests {
    private typealias Bench = ObjectiveBench

    private static let forms = [
        "histogram: t_bucket, at_most: 1", "total: t_count, good: 't_bucket{le=\"1\"}'",
    ]
    private static let smallIsBad = "total: t_count, bad: 't_bucket{le=\"1\"}'"
    /// The observations of one minute.
    private static let observations: [(value: Double, count: Double)] = [
        (0.1, 90), (0.4, 5), (0.9, 2), (1.5, 1), (3, 1), (9, 1),
    ]

    /// One in ten events is slow, and one series of the second pod is partly or completely missing.
    ///
    /// `kept` has the minutes in which that series exists, and is nil if it never does.
    @Test(
        arguments: [(forms[0], "+Inf"), (forms[0], "1"), (forms[1], ""), (forms[1], "1")],
        [nil, 0...20, 30...60, 0...60] as [ClosedRange<Int>?]
    )
    func `a dropped series of a histogram neither hides nor invents bad events`(
        indicator: (fields: String, dropped: String),
        kept: ClosedRange<Int>?
    ) async throws {
        let series = ["a", "b"].flatMap { pod in
            [("1", 9.0), ("+Inf", 10), ("", 10)].compactMap { le, count in
                let labels: Labels = [
                    "__name__": le.isEmpty ? "t_count" : "t_bucket", "le": le, "pod": pod,
                ]
                return (pod == "b" && le == indicator.dropped ? kept : 0...60).map {
                    Bench.counter(labels, $0) { _ in count }
                }
            }
        }
        let row = try await Bench(indicator.fields, series).rows(at: 60)[0]
        let minutes = Double(60 + (kept.map { $0.count - 1 } ?? 0))
        // While the bucket `le="1"` is missing, the bucket +Inf gives the number of events but not whether they are
        // bad. So these events count as uncertain.
        let uncertain = indicator.dropped == "1" ? 10 * (120 - minutes) : 0
        #expect(row.counts == [10 * minutes + uncertain, minutes, uncertain])
        #expect(
            row.warnings.contains(uncertain > 0 ? "lies between" : "left out") == (kept != 0...60)
        )
    }

    @Test(arguments: [(part: "good", bad: 60.0), ("bad", 540)])
    func `a total is left out if no bucket of it matches the regular expression`(
        part: String,
        bad: Double
    ) async throws {
        let series = [
            Bench.counter(["__name__": "t_count"], 0...60) { _ in 10 },
            Bench.counter(["__name__": "t_bucket", "le": "1.0"], 0...60) { _ in 9 },
            Bench.counter(["__name__": "t_count", "pod": "b"], 0...60) { _ in 10 },
        ]
        let fields = "total: t_count, \(part): 't_bucket{le=~\"1|1.0\"}'"
        let row = try await Bench(fields, series).rows(at: 60)[0]
        #expect(row.counts == [600, bad, 0] && row.warnings.contains("left out"))
    }

    /// At minute 60, a pod whose requests all fail replaces a healthy pod.
    ///
    /// `hasBuckets` says whether the healthy pod has a bucket series.
    @Test(arguments: [(hasBuckets: true, counts: [1800.0, 1200, 0]), (false, [1200, 1200, 0])])
    func `an outage counts although no series of good events exists during it`(
        hasBuckets: Bool,
        counts: [Double]
    ) async throws {
        let series =
            [
                Bench.counter(["__name__": "t_count", "code": "200"], 0...60) { _ in 10 },
                Bench.counter(["__name__": "t_count", "code": "200", "pod": "b"], 60...180) { _ in 0
                },
                Bench.counter(["__name__": "t_count", "code": "500", "pod": "b"], 60...180) { _ in
                    10
                },
            ]
            + (hasBuckets
                ? [
                    Bench.counter(["__name__": "t_bucket", "code": "200", "le": "1"], 0...60) { _ in
                        10
                    }
                ]
                : [])
        let fields = "total: t_count, good: 't_bucket{code=\"200\", le=\"1\"}'"
        let row = try await Bench(fields, series).rows(at: 180)[0]
        #expect(row.counts == counts && row.warnings.contains("left out") == !hasBuckets)
        #expect(row.warnings.contains("no series of good events"))
    }

    @Test func `failures are left out while the buckets of the successes are dropped`() async throws
    {
        let series = [
            Bench.counter(["__name__": "t_count", "code": "200"], 0...120) { _ in 9 },
            Bench.counter(["__name__": "t_count", "code": "500"], 0...120) { _ in 1 },
            Bench.counter(["__name__": "t_bucket", "code": "200", "le": "1"], 0...60) { _ in 9 },
        ]
        let fields = "total: t_count, good: 't_bucket{code=\"200\", le=\"1\"}'"
        let row = try await Bench(fields, series).rows(at: 120)[0]
        #expect(row.counts == [600, 60, 0] && row.warnings.contains("left out"))
    }

    @Test(arguments: ["good: t_bucket", "bad: t_bucket", "good: 't_bucket{le=~\"1|2\"}'"])
    func `a selector of several buckets has a warning`(part: String) async throws {
        let series = Self.histogram(of: "a", [[1, 2], [1, 2]], changingAt: 5, restarts: false)
        let row = try await Bench("total: t_count, \(part)", series).rows(at: 90)[0]
        #expect(row.warnings.contains("several buckets"))
    }

    @Test func `a bound below all custom buckets lies above -Inf`() async throws {
        let values = (0...60).map { "{{schema:-53 custom_values:[1] count:\($0) buckets:[\($0)]}}" }
        let series = try SeriesNotation.series(
            "t",
            values.joined(separator: " "),
            from: Bench.time(0),
            step: 60_000
        )
        let row = try await Bench("histogram: t, at_most: 0.5", [series]).rows(at: 60)[0]
        #expect(row.warnings.contains("between the buckets -Inf and 1"))
    }

    @Test(arguments: [0, 40])
    func `a total counts without a bucket if other series have the bad events`(
        firstFailure: Int
    ) async throws {
        let series = [
            Bench.counter(["__name__": "t_count", "code": "200"], 0...60) { _ in 9 },
            Bench.counter(["__name__": "t_count", "code": "500"], firstFailure...60) { _ in 1 },
            Bench.counter(["__name__": "t_bucket", "code": "500", "le": "+Inf"], firstFailure...60)
            { _ in 1 },
        ]
        let fields = "total: t_count, bad: 't_bucket{code=\"500\", le=\"+Inf\"}', period: 1h"
        let (row, bad) = (
            try await Bench(fields, series).rows(at: 60)[0], Double(60 - firstFailure)
        )
        #expect(row.counts == [540 + bad, bad, 0] && row.warnings.isEmpty)
    }

    @Test(arguments: [["1"], ["0.5", "1"]])
    func `the highest bucket is not taken for the total`(bounds: [String]) async throws {
        let series = bounds.map { le in
            Bench.counter(["__name__": "t_bucket", "le": le], 0...60) { _ in 9 }
        }
        let row = try await Bench(Self.forms[0], series).rows(at: 60)[0]
        #expect(row.percent() == nil)
        #expect(row.warnings.contains("+Inf") && !row.warnings.contains("no samples"))
    }

    @Test(arguments: forms, [21, 22, 30, 50])
    func `a release without the bucket that is rolled back makes no event bad`(
        fields: String,
        rollback: Int
    ) async throws {
        var series: [Bench.Series] = []
        for le in ["1", "+Inf", ""] {
            var samples = SampleColumns()
            for minute in 0...60 where le != "1" || !(20..<rollback).contains(minute) {
                let start = minute >= rollback ? rollback - 1 : minute >= 20 ? 19 : 0
                // Subtracting `first` makes each new process start below the last value of the previous one, so that
                // each restart shows as a counter reset.
                let first = minute >= rollback ? 9 : minute >= 20 ? 5 : 0
                samples.append(
                    timestamp: Bench.time(minute),
                    value: Double(10 * (minute - start) - first),
                    start: 0
                )
            }
            series.append((["__name__": le.isEmpty ? "t_count" : "t_bucket", "le": le], samples))
        }
        let uncertain = Double(10 * (rollback - 20) - 4)
        #expect(try await Bench(fields, series).rows(at: 60)[0].counts == [586, 0, uncertain])
    }

    /// A sample without buckets causes a warning, unless it is so recent that its buckets may still be in transit.
    @Test(arguments: [(minute: 30, now: 60, warns: true), (60, 60, false), (58, 90, true)])
    func `a single sample without buckets is left out`(
        minute: Int,
        now: Int,
        warns: Bool
    ) async throws {
        let series: [Bench.Series] = [
            Bench.counter(["__name__": "t_count"], 0...now) { _ in 10 },
            Bench.counter(["__name__": "t_bucket", "le": "1"], 0...now) { _ in 10 },
            (
                ["__name__": "t_count", "pod": "a", "code": "500"],
                SampleColumns(timestamps: [Bench.time(minute)], values: [3])
            ),
        ]
        let row = try await Bench(Self.forms[1], series).rows(at: 60)[0]
        #expect(row.counts == [600, 0, 0] && row.warnings.contains("left out") == warns)
    }

    @Test(arguments: ["histogram: t_bucket, at_most: 1", "workload: shop/cart, latency: 1ms"])
    func `an old single sample without the bucket +Inf has a warning`(fields: String) async throws {
        let name =
            fields.hasPrefix("histogram")
            ? "t_bucket{"
            : "istio_request_duration_milliseconds_bucket{reporter='source', source_workload='web', destination_workload='cart', destination_workload_namespace='shop', response_code='200', "
        let series = try [
            ("pod='a', le='1'}", "0+9x60"), ("pod='a', le='+Inf'}", "0+10x60"),
            ("pod='b', le='1'}", "_x30 3"),
        ].map { try SeriesNotation.series(name + $0, $1, from: Bench.time(0), step: 60_000) }
        #expect(try await Bench(fields, series).rows(at: 60)[0].warnings.contains("bucket +Inf"))
    }

    /// The pod's last scrape is at minute 58, but its series of failed requests ends one scrape earlier.
    @Test(arguments: [60, 200])
    func `the last scrape of a pod counts wherever the period ends`(minute: Int) async throws {
        let series = [
            Bench.counter(["code": "200"], 0...58) { _ in 9 },
            Bench.counter(["code": "500"], 0...57) { _ in 1 },
            Bench.counter(["code": "200", "pod": "b"], 0...200) { _ in 0 },
        ]
        let bench = try Bench("total: requests, good: 'requests{code=\"200\"}'", series)
        #expect(try await bench.rows(at: minute)[0].counts == [9 * 58 + 57, 57, 0])
    }

    @Test(arguments: [
        "total: t_count, good: 't_bucket{le=~\"1|1.0\"}'", "histogram: items_count, at_most: 1",
    ])
    func `unusual selectors of histograms have no warning`(fields: String) async throws {
        let native = (0...60).map { "{{schema:0 count:\(10 * $0) buckets:[\(9 * $0) \($0)]}}" }
        let series = [
            Bench.counter(["__name__": "t_count"], 0...60) { _ in 10 },
            Bench.counter(["__name__": "t_bucket", "le": "1.0"], 0...60) { _ in 9 },
            try SeriesNotation.series(
                "items_count",
                native.joined(separator: " "),
                from: Bench.time(0),
                step: 60_000
            ),
        ]
        let row = try await Bench(fields + ", period: 1h", series).rows(at: 60)[0]
        #expect(row.counts == [600, 60, 0] && row.warnings.isEmpty)
    }

    @Test(arguments: forms + [smallIsBad], Effort.seeds(0..<200 as Range<UInt64>))
    func `the true count stays within the reported range when buckets change`(
        fields: String,
        seed: UInt64
    ) async throws {
        var random = SeededGenerator(seed: seed)
        var (series, uncertain, description) = ([Bench.Series](), 0.0, "")
        let pods = ["a", "b"].prefix(.random(in: 1...2, using: &random))
        for pod in pods {
            let layouts = (0..<2).map { _ in
                [0.25, 0.5, 1, 2, 4].filter { _ in .random(using: &random) }
            }
            let (change, restarts) = (
                Int.random(in: 5...85, using: &random), Bool.random(using: &random)
            )
            description += " \(layouts) at \(change), restart \(restarts)"
            series += Self.histogram(of: pod, layouts, changingAt: change, restarts: restarts)
            // All 100 events in the first scrape with the new bucket layout may be uncertain.
            uncertain += 100
            for (layout, minutes) in zip(layouts, [change - 1, 90 - change]) {
                let (lower, upper) = (
                    layout.last { $0 <= 1 } ?? 0, layout.first { $0 >= 1 } ?? .infinity
                )
                uncertain += Double(minutes) * (Self.count(upTo: upper) - Self.count(upTo: lower))
            }
        }
        let counts = try await Bench(fields, series).rows(at: 90)[0].counts.map { $0 ?? .nan }
        let minutes = Double(90 * pods.count)
        #expect(counts[0] == 100 * minutes, "\(description)")
        let bad = (fields == Self.smallIsBad ? 97 : 3) * minutes
        #expect(counts[1] <= bad && bad <= counts[1] + counts[2], "\(counts)\(description)")
        #expect(counts[2] <= uncertain, "\(counts)\(description)")
    }

    /// Each minute, five events fall into the bucket (0.25, 0.5] and five into the bucket (0.5, 1].
    ///
    /// In the last ten minutes the resolution is lower, so all events fall into the single bucket (0.25, 1].
    @Test(arguments: [
        ("t", "histogram: t, at_most: 0.5"),
        (
            "istio_request_duration_milliseconds{reporter='source', source_workload='web', destination_workload='cart', destination_workload_namespace='shop', response_code='200'}",
            "workload: shop/cart, latency: 0.5ms"
        ),
    ])
    func `a lower resolution of a native histogram affects only its own time`(
        series: String,
        fields: String
    ) async throws {
        let values = (0...60).map { minute in
            let buckets =
                minute <= 50
                ? "schema:0 offset:-1 buckets:[\(5 * minute) \(5 * minute)]"
                : "schema:-1 buckets:[\(10 * minute)]"
            return "{{count:\(10 * minute) \(buckets)}}"
        }
        let series = try SeriesNotation.series(
            series,
            values.joined(separator: " "),
            from: Bench.time(0),
            step: 60_000
        )
        #expect(try await Bench(fields, [series]).rows(at: 60)[0].counts == [600, 250, 100])
    }

    private static func count(upTo bound: Double) -> Double {
        observations.reduce(0) { $1.value <= bound ? $0 + $1.count : $0 }
    }

    /// Returns 90 minutes of a classic histogram whose bucket layout changes at minute `change`.
    ///
    /// If `restarts` is false, the counters are not reset at the change, as if relabelling had caused it.
    private static func histogram(
        of pod: String,
        _ layouts: [[Double]],
        changingAt change: Int,
        restarts: Bool
    ) -> [Bench.Series] {
        var samples: [Double: SampleColumns] = [:]
        for minute in 0...90 {
            let age = Double(restarts && minute >= change ? minute - change + 1 : minute)
            for bound in layouts[minute < change ? 0 : 1] + [.infinity] {
                samples[bound, default: SampleColumns()]
                    .append(
                        timestamp: Bench.time(minute),
                        value: age * count(upTo: bound),
                        start: 0
                    )
            }
        }
        let total: Bench.Series = (
            ["__name__": "t_count", "pod": pod], samples[.infinity] ?? SampleColumns()
        )
        return [total]
            + samples.sorted { $0.key < $1.key }.map {
                (["__name__": "t_bucket", "pod": pod, "le": FloatText.api($0.key)], $0.value)
            }
    }
}
