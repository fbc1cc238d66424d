import JSONCoding
import MetricsModel
import TestSupport
import Testing

@testable import Traffic

@Suite struct ScrapePauseTests {
    private typealias Input = ServiceReportTests

    /// Two hours of a counter that has one request each second; the last sample is `age` hours old.
    private func part(of pod: String, age: Int, reporter: String = "source") -> Input.Series {
        let series = Input.series(["pod": pod, "reporter": reporter], every: 300) {
            $0 > -7200 ? 1e6 + $0 - 3600 * Double(age) : nil
        }
        return aged(series, by: age)
    }

    private func aged(_ series: Input.Series, by hours: Int) -> Input.Series {
        var series = series
        series.samples.timestamps = series.samples.timestamps.map {
            $0 - Int64(hours) * MeshNode.hour
        }
        return series
    }

    @Test(arguments: Effort.seeds(0..<60 as Range<UInt64>))
    func
        `whatever pauses, and in any order of arrival, requests count once or a warning says that they are missing`(
            seed: UInt64
        ) async throws
    {
        var random = SeededGenerator(seed: seed)
        let (node, plain) = (MeshNode(), MeshNode())
        let objective = try MeshNode.objective(
            #"total: istio_requests_total, bad: 'istio_requests_total{response_code="503"}'"#
        )
        let pods = ["web-1", "web-2"].map { pod in
            let later = stride(from: 4, to: 70, by: 2).shuffled(using: &random).prefix(
                1 + Int(seed % 4)
            )
            return (name: pod, ages: later.sorted() + [70])
        }
        for series in pods.flatMap({ pod in pod.ages.map { part(of: pod.name, age: $0) } })
            .shuffled(using: &random)
        {
            for target in [node, plain] { try await target.write([series]) }
            try await node.record(
                [Recording.ofMesh[0], objective.indicator.recording],
                alsoIn: MeshNode()
            )
        }
        let truth = pods.map { Double(72 - $0.ages[0]) * 3600 - 300 }.sum
        let distances: [Int] = pods.flatMap { zip($0.ages.dropFirst(), $0.ages).map(-) }
        let longGaps: [Double] = distances.filter { $0 >= 26 }.map { Double($0) * 3600 - 6900 }
        for target in [node, plain] {
            let report = try await target.report(hours: 80)
            let budget = try await target.budget(of: objective)
            for (count, warnings) in [
                (report.row("cart")?.counts[0], report.text(of: "warnings")),
                (
                    budget["events"]?.number,
                    budget.text(of: "warnings")
                ),
            ] {
                let missing = truth - (try #require(count)).rounded()
                #expect((0...longGaps.sum).contains(missing), "\(pods)")
                #expect(
                    warnings.contains("more than a day") == (missing > 0),
                    "\(missing) of \(pods)"
                )
            }
        }
    }

    @Test func `the other side fills a long pause, and a warning says so`()
        async throws
    {
        let node = MeshNode()
        for age in stride(from: 70, through: 30, by: -2) {
            try await node.write([part(of: "cart-1", age: age, reporter: "destination")])
            if age == 70 || age == 30 { try await node.write([part(of: "web-1", age: age)]) }
        }
        try await node.record(alsoIn: MeshNode())
        let report = try await node.report(hours: 80)
        // In the first interval of the caller's pause, different scrape times could explain the extra requests that the
        // destination reports, so Engram ignores them. The count therefore lacks the requests of one scrape.
        let (truth, oneScrape) = (150_900.0, 300.0)
        #expect(report.row("cart")?.counts[0]?.rounded() == truth - oneScrape)
        #expect(
            report.text(of: "warnings").hasPrefix("The samples of some proxies are missing or late")
        )
    }

    @Test(arguments: [(value: 5.0, end: 0.0), (value: 5000, end: -1500)])
    func `a pod that resumes is taken neither for a new pod nor for a short job`(
        value: Double,
        end: Double
    ) async throws {
        let node = MeshNode()
        try await node.write([
            Input.steady(1),
            Input.series(["pod": "web-2", "response_code": "503"]) {
                $0 < -6000 ? value : (-1800...end).contains($0) ? value + 1 : nil
            },
        ])
        #expect(try await node.report().row("cart")?.counts == [3601, 1])
    }

    @Test(arguments: [false, true])
    func `a report says when the durations of a pause are missing`(pauses: Bool) async throws {
        let node = MeshNode()
        try await node.write(
            [Input.steady(1)]
                + Input.buckets(["10", "+Inf"]) {
                    pauses && (600...5400).contains($1) ? nil : 1e6 + $1
                }
        )
        #expect(try await node.report().text(of: "warnings").contains("durations") == pauses)
    }

    @Test(arguments: [false, true])
    func `a restart in a gap has a warning only if the pod was running unscraped`(
        wasRunning: Bool
    ) async throws {
        let (node, restart) = (MeshNode(), wasRunning ? -4000.0 : -1830)
        func value(at second: Double) -> Double? {
            second < -6000 ? 1e6 + second : second < -1800 ? nil : second - restart
        }
        try await node.write(
            [Input.series([:], value)] + Input.buckets(["10", "+Inf"]) { value(at: $1 - 7200) }
        )
        for hours: Int64 in [1, 2] {
            let warnings = try await node.report(hours: hours).text(of: "warnings")
            #expect(warnings.contains("across a restart") == wasRunning)
            #expect(warnings.isEmpty != wasRunning)
        }
    }

    @Test(arguments: [false, true])
    func `a quiet pod has a warning only if it was scraped days ago`(isKnown: Bool) async throws {
        let node = MeshNode()
        let quiet = Input.series(["pod": "web-2", "response_code": "503"]) { $0 < -1800 ? nil : 3 }
        if isKnown { try await node.write([aged(quiet, by: 60)]) }
        try await node.write([Input.steady(1), quiet])
        #expect(try await node.report().text(of: "warnings").contains("more than a day") == isKnown)
    }

    @Test func `missing durations have a warning after all pods have paused for days`() async throws
    {
        let node = MeshNode()
        try await node.write(Input.buckets(["10", "+Inf"]) { 1e5 + $1 }.map { aged($0, by: 60) })
        try await node.write(
            [Input.steady(1)] + Input.buckets(["10", "+Inf"]) { $1 < 5400 ? nil : 1e6 + $1 }
        )
        #expect(try await node.report().text(of: "warnings").contains("durations"))
    }

    /// A quiet pod has three old failures, and is scraped twice, up to a month apart.
    @Test(arguments: Effort.seeds(0..<24 as Range<UInt64>))
    func `old failures never count again, in any order of imports and rounds`(
        seed: UInt64
    ) async throws {
        var random = SeededGenerator(seed: seed)
        let (node, age) = (
            MeshNode(), Int.random(in: seed.isMultiple(of: 4) ? 3...20 : 30...760, using: &random)
        )
        let objective = try MeshNode.objective(
            #"total: istio_requests_total, bad: 'istio_requests_total{response_code="503"}', period: 2h"#
        )
        let quiet = Input.series(["pod": "web-2", "response_code": "503"], every: 300) {
            $0 < -1800 ? nil : 3
        }
        let recorded = MeshNode()
        func record() async throws {
            try await node.record(
                [Recording.ofMesh[0], objective.indicator.recording],
                alsoIn: recorded
            )
        }
        let busy = [0, 2, age / 4 * 2 + 4, age / 2 * 2 + 6].map { part(of: "web-1", age: $0) }
        for series in [busy, [quiet], [aged(quiet, by: age)]].shuffled(using: &random) {
            try await node.write(series)
            try await record()
        }
        for target in [node, recorded] {
            let (report, budget) = (
                try await target.report(), try await target.budget(of: objective)
            )
            #expect(
                [report.row("cart")?.counts[1], budget["bad"]?.number]
                    == [0, 0],
                "\(age)"
            )
            for answer in [report, budget] {
                #expect(
                    answer.text(of: "warnings").contains("more than a day") == (age > 24),
                    "\(age)"
                )
            }
        }
    }

    @Test func `a report warns between an import of weeks ago and the next round`() async throws {
        let node = MeshNode()
        try await node.write([60, 70].map { part(of: "web-1", age: $0) })
        try await node.record(alsoIn: MeshNode())
        #expect(try await node.report(hours: 64).text(of: "warnings") == "")
        try await node.write([part(of: "web-2", age: 500)])
        #expect(
            try await node.report(hours: 64).text(of: "warnings").contains("until the recordings")
        )
    }

    /// If one of 50 pods pauses, the extra requests that the destination reports are too few to be counted.
    @Test(arguments: [1, 50], [false, true])
    func `both kinds of objective warn if a caller pauses while the destination reports`(
        pods: Int,
        pauses: Bool
    ) async throws {
        let node = MeshNode()
        func proxy(
            _ pod: String,
            _ reporter: String,
            _ value: (Double) -> Double?
        ) -> [Input.Series] {
            ([Input.series([:], value)] + Input.buckets(["10", "+Inf"]) { value($1 - 7200) }).map {
                ($0.labels.setting("pod", to: pod).setting("reporter", to: reporter), $0.samples)
            }
        }
        try await node.write(proxy("cart-1", "destination") { Double(pods) * (1e6 + $0) })
        for pod in 0..<pods {
            try await node.write(
                proxy("web-\(pod)", "source") {
                    pauses && pod == 0 && (-3000...(-1000)).contains($0) ? nil : 1e6 + $0
                }
            )
        }
        for more in ["", ", latency: 10ms"] {
            let budget = try await node.budget(
                of: MeshNode.objective("workload: shop/cart, period: 1h\(more)")
            )
            #expect(budget.text(of: "warnings").contains("missing or late") == pauses)
            if !pauses { #expect(budget["events"]?.number == 3600 * Double(pods)) }
        }
    }

    @Test func `the rule of an objective warns about a gap that only its cached counts include`()
        async throws
    {
        let (node, objective) = (MeshNode(), try MeshNode.objective("workload: shop/cart"))
        try await node.write([
            part(of: "web-1", age: 70), part(of: "web-2", age: 60), part(of: "web-1", age: 10),
        ])
        let sample = try await node.read {
            try await ObjectiveSample(of: objective, in: "", at: MeshNode.end, after: nil, from: $0)
        }
        #expect(sample.warning?.contains("more than a day") == true)
    }
}
