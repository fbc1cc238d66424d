import HTTPTypes
import JSONCoding
import MetricsModel
import Testing
import Traffic

@testable import NetworkFixtures

/// Cases that the simulated mesh does not generate, each with the expected report.
@Suite struct ServiceReportTests {
    typealias Series = (labels: Labels, samples: SampleColumns)

    /// Two hours of requests from `web` to `cart`, as the caller reports them.
    ///
    /// - Parameter value: Gets the seconds relative to the end; nil leaves the sample out.
    static func series(
        _ changes: Labels = [:],
        every: Int = 30,
        _ value: (Double) -> Double?
    ) -> Series {
        let usual = [
            ("__name__", "istio_requests_total"), ("reporter", "source"), ("pod", "web-1"),
            ("response_code", "200"), ("source_workload", "web"),
            ("destination_workload", "cart"), ("destination_workload_namespace", "shop"),
            ("destination_service", "cart.shop"),
        ]
        var samples = SampleColumns()
        for second in stride(from: -7200, through: 0, by: every) {
            if let value = value(Double(second)) {
                samples.append(
                    timestamp: MeshNode.end + 1000 * Int64(second),
                    value: value,
                    start: 0
                )
            }
        }
        return (Labels(usual + changes.pairs.map { ($0.name, $0.value) }), samples)
    }

    static func steady(_ rate: Double, _ changes: Labels = [:], every: Int = 30) -> Series {
        series(changes, every: every) { rate * ($0 + 100_000) }
    }

    static func buckets(_ bounds: [String], _ value: (String, Double) -> Double?) -> [Series] {
        bounds.map { le in
            series(["__name__": "istio_request_duration_milliseconds_bucket", "le": le]) {
                value(le, $0 + 7200)
            }
        }
    }

    private func report(_ series: [Series], ofCart: Bool = false) async throws -> JSON {
        let node = MeshNode()
        try await node.write(series)
        return try await node.report(
            ofCart ? Party(.workload, name: "cart", namespace: "shop") : nil
        )
    }

    private let failed: Labels = ["response_code": "503"]

    @Test(arguments: [1e30, .infinity, .nan, -1, StaleMarker.value])
    func `a value that no counter has is left out with a warning`(value: Double) async throws {
        let report = try await report([Self.series { $0 == -600 ? value : 1e6 + $0 }])
        #expect(report.row("cart")?.counts == [3600, 0])
        #expect(
            report.text(of: "warnings").contains("left out")
                == (value.bitPattern != StaleMarker.value.bitPattern)
        )
    }

    /// The `+Inf` bucket has samples only in the range `kept`, in seconds since the start of the two hours.
    @Test(
        arguments: [["10", "+Inf"], ["5", "10", "+Inf"], ["+Inf"]],
        [nil, 0...5400, 5400...7200, 0...7200] as [ClosedRange<Double>?]
    )
    func `a histogram without its total or its bounds has a warning`(
        bounds: [String],
        kept: ClosedRange<Double>?
    ) async throws {
        let node = MeshNode()
        let buckets = Self.buckets(bounds) { le, time in
            le != "+Inf" ? time : kept?.contains(time) == true ? 2 * time : nil
        }
        try await node.write([Self.steady(2)] + buckets.filter { !$0.samples.isEmpty })
        let objective = try MeshNode.objective("workload: shop/cart, latency: 10ms, period: 1h")
        let warnings = try await node.budget(of: objective).text(of: "warnings")
        #expect(
            warnings.contains("lacks the bucket")
                == (bounds.count > 1 ? kept != 0...7200 : kept != nil)
        )
    }

    /// All requests are fast, and a new release runs for `seconds` before it is rolled back.
    ///
    /// If `isGone` is true, the histogram of that release lacks the 10 ms bucket.
    @Test(arguments: [60.0, 600, 1500], [false, true])
    func `a bucket that is gone for a while makes no request slow`(
        seconds: Double,
        isGone: Bool
    ) async throws {
        let node = MeshNode()
        let buckets = Self.buckets(["10", "20", "+Inf"]) { le, time in
            if time < 4200 { return time }
            if time >= 4200 + seconds { return time - 4200 - seconds }
            return isGone && le == "10" ? nil : time - 4200
        }
        try await node.write([Self.steady(1)] + buckets)
        let objective = try MeshNode.objective("workload: shop/cart, latency: 10ms, period: 1h")
        let budget = try await node.budget(of: objective)
        #expect(budget["events"]?.number == 3540 && budget["bad"]?.number == 0)
        #expect(budget.text(of: "warnings").contains("lies between") == isGone)
    }

    @Test(arguments: [4200...4500, 4500...4800] as [ClosedRange<Double>])
    func `a pod of ten minutes that changes its buckets has no slow request`(
        kept: ClosedRange<Double>
    ) async throws {
        let node = MeshNode()
        let buckets = Self.buckets(["10", "20", "+Inf"]) { le, time in
            (le == "10" ? kept : 4200...4800).contains(time) ? time - 4200 : nil
        }
        try await node.write([Self.steady(1)] + buckets)
        let objective = try MeshNode.objective("workload: shop/cart, latency: 10ms, period: 1h")
        #expect(try await node.events(of: objective) == [600, 0])
    }

    @Test func `the warning about a workload without samples names its namespace`() async throws {
        let objective = try MeshNode.objective("workload: shop/cart, kind: calls_total")
        let warnings = try await MeshNode().budget(of: objective).text(of: "warnings")
        #expect(warnings.contains("in the namespace shop"))
    }

    @Test func `denied connections fail`() async throws {
        let report = try await report([
            Self.steady(
                5,
                ["__name__": "istio_tcp_connections_opened_total", "response_flags": "-"]
            ),
            Self.steady(
                5,
                ["__name__": "istio_tcp_connections_closed_total", "response_flags": "CONNECT"]
            ),
            Self.steady(
                5,
                [
                    "__name__": "istio_tcp_connections_failed_total", "response_flags": "DENY",
                    "reporter": "destination",
                ]
            ),
        ])
        #expect(
            report.heading == "100 % of the connections to cart failed in this range."
                && report.row("cart")?.counts == [0, 18_000]
        )
    }

    @Test(arguments: [("web-1", 280.0), ("web-2", 0)])
    func `a first value counts if its pod was scraped before, and else is named`(
        pod: String,
        count: Double
    ) async throws {
        let report = try await report([
            Self.steady(10), Self.series(failed.setting("pod", to: pod)) { $0 >= -120 ? 280 : nil },
        ])
        #expect(report.row("cart")?.counts == [36_000 + count, count])
        #expect(
            report.text(of: "warnings").contains("before they were first scraped") == (count == 0)
        )
    }

    @Test func `series that get new labels bring no old requests`() async throws {
        let report = try await report([
            Self.series { $0 < -1800 ? 1e6 + $0 : nil },
            Self.series(["team": "a"]) { $0 >= -1800 ? 1e6 + $0 : nil },
        ])
        #expect(report.row("cart")?.counts == [3570, 0])
    }

    @Test func `a workload that is scraped rarely has its numbers`() async throws {
        let report = try await report([
            Self.steady(5, every: 300), Self.steady(5, failed, every: 300),
            Self.steady(9, ["destination_workload": "pay", "pod": "b"]),
        ])
        #expect(
            report.heading == "50 % of the requests to cart failed in this range."
                && report.row("cart")?["has_ended"] == .boolean(false)
        )
    }

    @Test func `slowness takes the heading`() async throws {
        let buckets = Self.buckets(["25", "5000", "10000", "+Inf"]) {
            ["25", "5000"].contains($0) ? min($1, 6600) : $1
        }
        #expect(
            try await report([Self.steady(1)] + buckets).heading
                == "The p99 of the requests to cart was 9.95 s instead of 24.8 ms since -10m."
        )
    }

    @Test(arguments: ["5000", "+Inf"], [true, false])
    func `a last scrape that lacks a bucket has a warning unless it may be in transit`(
        missing: String,
        isLive: Bool
    ) async throws {
        let node = MeshNode()
        let buckets = Self.buckets(["25", "5000", "10000", "+Inf"]) {
            $0 == missing && $1 == 7200 ? nil : $1
        }
        try await node.write([Self.steady(1)] + buckets)
        let report = try await node.report(isLive: isLive)
        #expect(report.heading.hasPrefix("All is well with 2 workloads.") == isLive)
        #expect(report.text(of: "warnings").contains("lacks the bucket") == !isLive)
    }

    @Test(
        arguments: [
            (-900.0...0, "There are no samples since -15m."),
            (-7200...(-1800), "no samples before -29m"),
            (-3000...(-1000), "Samples are missing"), (1...2, "Durations are not known for cart"),
        ] as [(ClosedRange<Double>, String)]
    )
    func `all is not well with what was not seen`(
        gap: ClosedRange<Double>,
        text: String
    ) async throws {
        let heading = try await report([Self.series { gap.contains($0) ? nil : 1e6 + $0 }]).heading
        #expect(heading.contains(text) && !heading.contains("is well"), "\(heading)")
    }

    @Test func `retried failures and their pod are named`() async throws {
        let pods = (1...3).map {
            Self.steady(
                5,
                [
                    "reporter": "destination", "pod": "cart-\($0)", "node": "node-\($0)",
                    "response_code": $0 == 2 ? "503" : "200",
                ]
            )
        }
        #expect(
            try await report([Self.steady(10)] + pods, ofCart: true).heading
                == "0 % of its requests failed in this range. 5/s failed and were probably retried with 503 (service unavailable). "
                + "The pod cart-2 on node-2 has 100 % of the failures that the pods report."
        )
    }

    @Test func `a short series of recorded rates counts for its own time`() async throws {
        let (name, outage) = ("workload:istio_requests:rate5m", -1800.0..<(-1500))
        let report = try await report([
            Self.series(["__name__": name]) { outage.contains($0) ? 0 : 10 },
            Self.series(failed.setting("__name__", to: name)) { outage.contains($0) ? 10 : nil },
        ])
        #expect(report.row("cart")?.counts == [36_000, 3000])
    }

    @Test func `the fall of a federated sum is no reset`() async throws {
        let report = try await report([
            Self.series(["__name__": "workload:istio_requests_total"]) {
                10 * $0 + ($0 < -600 ? 9e5 : 6e5)
            }
        ])
        #expect(
            report.row("cart")?.counts == [35_700, 0]
                && report.text(of: "warnings").contains("federated sum fell")
        )
    }

    @Test func `a request whose workload only the destination knows counts once`() async throws {
        let report = try await report([
            Self.steady(10, ["destination_workload": "unknown"]),
            Self.steady(10, ["reporter": "destination"]),
        ])
        #expect(report["rows"]?.elements.map(\.counts) == [[36_000, 0], [36_000, 0]])
    }

    @Test(
        arguments: [
            (["reporter": "destination", "source_workload": "unknown"], "cart may count twice"),
            (["scraper": "b"], "the label scraper"),
            (["instance": "web:15090"], "the label instance"),
        ] as [(Labels, String)]
    )
    func `requests that may count twice get a warning`(other: Labels, text: String) async throws {
        #expect(
            try await report([Self.steady(10), Self.steady(10, other)]).text(of: "warnings")
                .contains(text)
        )
    }

    @Test func `failures are weighed by their number, and those without a cluster by all requests`()
        async throws
    {
        let report = try await report([
            Self.steady(500, ["destination_cluster": "a"]),
            Self.steady(500, ["destination_cluster": "b"]),
            Self.steady(3, failed.setting("destination_cluster", to: "unknown")),
            Self.steady(8, ["destination_workload": "pay"]),
            Self.steady(2, failed.setting("destination_workload", to: "pay")),
            Self.series(failed.setting("destination_workload", to: "cron")) { $0 > -600 ? 1 : nil },
        ])
        #expect(
            report.heading
                == "20 % of the requests to pay failed in this range. 1 other workload had incidents too."
        )
        #expect(report.row("cart", cluster: "unknown")?.text(of: "health") == "warning")
    }

    @Test func `a past outage has its time, its requests and its code`() async throws {
        func down(_ second: Double) -> Double { min(max(second + 2400, 0), 1800) }
        let report = try await report([
            Self.series { $0 + 7200 - down($0) }, Self.series(failed, down),
        ])
        #expect(report.heading == "100 % of the requests to cart failed from -40m to -10m.")
        #expect(
            report["incidents"]?.elements.map { [$0["count"], $0["code"]] } == [
                [.integer(1800), .string("503")]
            ]
        )
        #expect(report.row("cart")?.text(of: "strip") == "hhhhhhhhhhfffffffffffffffhhhhh")
    }

    @Test(arguments: [
        ("query?query=engram:requests", "need rate or increase"),
        ("query?query=irate(engram:requests%5B5m%5D)", "need rate or increase"),
        ("query?query=rate(engram:requests%7Bjob='a'%7D%5B5m%5D)", "has no label job"),
        ("query?query=rate(engram:requests%5B99y%5D)", "ten years"),
        ("services?start=0", "ten years"), ("services?kind=x", "kind must"),
        ("services?start=5&end=5", "before end"), ("services?end=9e15", "end"),
    ])
    func `a wrong request is told why`(path: String, text: String) async throws {
        try await TestNode().serve { client async throws in
            let answer = try await client.get("/api/v1/" + path)
            #expect(answer.status == 400 && answer.body.contains(text), "\(answer.body)")
        }
    }

    @Test func `a query for one workload counts a pod's first calls to it`() async throws {
        let node = MeshNode()
        try await node.write([
            Self.steady(10, ["destination_workload": "pay"]),
            Self.series(failed) { $0 >= -120 ? 280 : nil },
        ])
        #expect(
            try await node.value(
                of: "sum(increase(engram:requests{workload='cart', namespace='shop'}[5m]))"
            ) == 280
        )
    }

    @Test(
        arguments: [
            // The four cases, in order: the caller's sidecar is idle, the sidecar is bypassed, most callers are not
            // scraped, and the destination does not know the caller's cluster.
            (0, ["reporter": "waypoint", "response_code": "503"], [36_000, 36_000]),
            (10, ["reporter": "waypoint", "response_code": "5xx"], [72_000, 36_000]),
            (1, ["reporter": "destination"], [36_000, 0]),
            (10, ["reporter": "destination", "source_cluster": "unknown"], [36_000, 0]),
        ] as [(Double, Labels, [Double])]
    )
    func `a later reporter adds what the source does not explain`(
        rate: Double,
        other: Labels,
        counts: [Double]
    ) async throws {
        let other = Labels(
            [("source_cluster", "a"), ("pod", "b")] + other.pairs.map { ($0.name, $0.value) }
        )
        #expect(
            try await report([Self.steady(rate, ["source_cluster": "a"]), Self.steady(10, other)])
                .row("cart")?.counts == counts
        )
    }

    @Test(arguments: [false, true])
    func `the requests of a pause count once`(hasDestination: Bool) async throws {
        let source = Self.series { (-6000...(-3000)).contains($0) ? nil : 1e6 + $0 }
        let node = MeshNode()
        try await node.write(
            [source]
                + (hasDestination ? [Self.steady(1, ["reporter": "destination", "pod": "b"])] : [])
        )
        let hours = try await node.value(
            of:
                "sum(increase(engram:requests[1h] offset 1h)) + sum(increase(engram:requests{workload='cart'}[1h]))"
        )
        // One scrape may be lost when the count switches between the source and the destination.
        #expect((hasDestination ? 7100...7200 : 7200...7200).contains(try #require(hours)))
    }

    @Test(arguments: [0.0, 240, 1800], [60.0, 120, 400, 600])
    func `a destination that returns after the source adds nothing`(
        pause: Double,
        delay: Double
    ) async throws {
        // The source returns either within the second hour or just before that hour.
        for end in [-1000.0, -3660] {
            let node = MeshNode()
            try await node.write([
                Self.series { (end - pause..<end).contains($0) ? nil : 1e6 + $0 },
                Self.series(["reporter": "destination", "pod": "b"]) {
                    (end - pause..<end + delay).contains($0) ? nil : 1e6 + $0
                },
            ])
            #expect(try await node.report().row("cart")?.counts == [3600, 0], "\(end)")
        }
    }

    @Test(arguments: ["429", "503"], [0.0, 120])
    func `retried attempts count only while the source is late, and then with a warning`(
        code: String,
        lag: Double
    ) async throws {
        let destination: Labels = ["reporter": "destination", "pod": "b"]
        let report = try await report([
            Self.series { $0 > -lag ? nil : 1e6 + $0 }, Self.steady(1, destination),
            Self.steady(1, destination.setting("response_code", to: code)),
        ])
        let failures = code == "503" ? lag : 0
        #expect(report.row("cart")?.counts == [3600 + lag, failures])
        #expect(report.text(of: "warnings").contains("missing or late") == (lag > 0))
    }

    @Test(arguments: [(10.0, 10.0), (10.6, 10), (11, 10), (12, 12)])
    func `an excess that is too small to count gets a warning`(
        rate: Double,
        counted: Double
    ) async throws {
        let report = try await report([
            Self.steady(10), Self.steady(rate, ["reporter": "destination", "pod": "b"]),
        ])
        #expect(
            report.text(of: "warnings").contains("more requests than its caller web")
                == (rate > counted)
        )
        #expect(report.row("cart")?.counts == [3600 * counted, 0])
    }

    @Test func `a huge bound stands for infinity`() async throws {
        let buckets = Self.buckets(["2000", "1e308", "+Inf"]) { $0 == "2000" ? 0 : $1 }
        #expect(try await report([Self.steady(1)] + buckets).heading.contains("more than 2 s"))
    }

    @Test func `failures with nothing between them are one incident`() async throws {
        let report = try await report([
            Self.steady(1, failed, every: 1200),
            Self.steady(9, ["destination_workload": "pay", "pod": "b"]),
        ])
        #expect(report["incidents"]?.elements.map { $0["count"] } == [.integer(3600)])
    }

    @Test func `a short job counts in full, and old counters on a scraped pod do not`() async throws
    {
        let report = try await report([
            Self.steady(1),
            Self.series(failed.setting("pod", to: "job")) {
                (-900...(-800)).contains($0) ? 100 : nil
            },
            Self.series(["response_code": "201"]) { $0 > -600 ? 1e7 : nil },
        ])
        #expect(report.row("cart")?.counts == [3700, 100])
    }
}
