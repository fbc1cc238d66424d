import Ingestion
import JSONCoding
import MetricsModel
import TestSupport
import Testing

@testable import Traffic

/// One pod of the caller `web` is always scraped, while the destination reports more than that pod does.
@Suite struct IgnoredExcessTests {
    private typealias Input = ServiceReportTests

    /// What happens to a second scrape target; only its `up` series differs between the cases.
    enum Cause: CaseIterable {
        /// A pod of the caller is running but cannot be scraped, and it sent the requests that failed.
        case failedScrapes
        /// A pod of the caller is removed after one failed scrape.
        case removal
        /// The scrapes of a pod of the caller fail, but only after the destination's failures have ended.
        case laterFailedScrapes
        case otherWorkload
        /// The name of the other workload begins with the name of the caller.
        case similarWorkload
        case otherNamespace
        /// The scrapes of the application's own metrics fail on a pod of the caller.
        case otherJob
        case otherPort
    }

    private static func target(
        _ pod: String,
        job: String = "envoy",
        port: Int = 15090,
        in namespace: String = "shop"
    ) -> [(String, String)] {
        [("instance", "\(pod):\(port)"), ("job", job), ("namespace", namespace), ("pod", pod)]
    }

    private static func up(
        _ target: [(String, String)],
        _ value: (Double) -> Double?
    ) -> Input.Series {
        (Labels(target + [("__name__", "up")]), Input.series([:], every: 30, value).samples)
    }

    /// - Parameters:
    ///   - stop: The second of the last successful scrape of the second target.
    ///   - failures: The seconds in which the destination reports failures; they begin after `stop`.
    private static func series(
        _ cause: Cause,
        stop: Double,
        failures: ClosedRange<Double>,
        reporter: String
    ) -> [Input.Series] {
        let workload = reporter == "source" ? "web" : "waypoint"
        let (first, second) = (target(workload + "-7c9f-a"), target(workload + "-7c9f-b"))
        let failing: (Double) -> Double? = { $0 > stop ? 0 : 1 }
        let other =
            switch cause {
            case .failedScrapes: up(second, failing)
            case .removal: up(second) { $0 > stop + 30 ? nil : failing($0) }
            case .laterFailedScrapes: up(second) { $0 > -300 ? 0 : 1 }
            case .otherWorkload: up(target("mail-7c9f-b"), failing)
            case .similarWorkload: up(target(workload + "-admin-7c9f-b"), failing)
            case .otherPort: up(target(workload + "-7c9f-a", port: 9090), failing)
            case .otherNamespace: up(target(workload + "-7c9f-b", in: "test"), failing)
            case .otherJob: up(target(workload + "-7c9f-b", job: "application"), failing)
            }
        let destination = Labels(target("cart-1") + [("reporter", "destination")])
        return [
            other, up(first) { _ in 1 },
            Input.series(Labels(first + [("reporter", reporter)])) { 1e6 + $0 },
            Input.series(destination) { 1e6 + $0 },
            Input.series(destination.setting("response_code", to: "503")) {
                min(max($0, failures.lowerBound), failures.upperBound) - failures.lowerBound
            },
        ]
    }

    @Test(arguments: Cause.allCases, Effort.seeds(0..<6 as Range<UInt64>))
    func `ignored failures have a warning only if a pod of their caller cannot be scraped`(
        cause: Cause,
        seed: UInt64
    ) async throws {
        var random = SeededGenerator(seed: seed)
        let start = -30 * Double(Int.random(in: 40...110, using: &random))
        let stop = start - 30 * Double(Int.random(in: 2...120, using: &random))
        let end = start + 30 * Double(Int.random(in: 1...15, using: &random))
        let (node, recorded) = (MeshNode(), MeshNode())
        try await node.write(
            Self.series(
                cause,
                stop: stop,
                failures: start...end,
                reporter: seed.isMultiple(of: 3) ? "waypoint" : "source"
            )
        )
        var reports = [try await node.report()]
        _ = await node.node.ingester.flushAll()
        reports.append(try await node.report())
        try await node.record(alsoIn: recorded)
        reports.append(try await recorded.report())
        let expected = cause == .failedScrapes ? "\(IgnoredExcess.warning)" : ""
        for (index, report) in reports.enumerated() {
            #expect(report.row("cart")?.counts == [3600, 0], "report \(index)")
            #expect(report.text(of: "warnings") == expected, "report \(index)")
        }
    }

    /// A long range reads `up` from summaries first, which keep only the first scrape of an outage.
    @Test(arguments: [(30.0, false), (60, false), (90, true), (1200, true)])
    func `a long range finds the same outages in blocks as in memory`(
        length: Double,
        isOutage: Bool
    ) async throws {
        let node = MeshNode()
        let series = Self.series(.removal, stop: 0, failures: -2400...(-2100), reporter: "source")
        let up = Self.up(Self.target("web-5d8f-c")) { $0 > -2400 && $0 <= length - 2400 ? 0 : 1 }
        try await node.write(series + [up])
        var reports = [try await node.report(hours: 100)]
        _ = await node.node.ingester.flushAll()
        reports.append(try await node.report(hours: 100))
        for report in reports {
            #expect(report.text(of: "warnings").contains("up == 0") == isOutage)
        }
    }

    /// The labels of a measure's series of successes, and of its series of failures.
    private static func names(of measure: Measure) -> (successes: Labels, failures: Labels) {
        let name = MetricKind.istio.metrics(of: measure)[0].name
        let all: Labels = ["__name__": name]
        return (all, all.setting("response_code", to: "503").setting("response_flags", to: "UF"))
    }

    /// Both proxies report failures all the time, and the destination reports more of them for five minutes.
    private func doubts(
        of measure: Measure,
        every interval: Int = 30,
        outage: ClosedRange<Double>
    ) async throws -> Set<ByteString> {
        let (node, names) = (MeshNode(), Self.names(of: measure))
        let (source, destination) = (
            Self.target("web-7c9f-a"), Self.target("cart-1") + [("reporter", "destination")]
        )
        func series(
            _ labels: Labels,
            _ target: [(String, String)],
            _ value: (Double) -> Double
        ) -> [Input.Series] {
            let pairs = labels.pairs.map { ($0.name, $0.value) } + target
            return (measure.hasBuckets ? ["1", "+Inf"] : [""]).map {
                Input.series(Labels(pairs).setting("le", to: $0), every: interval, value)
            }
        }
        let up = Input.series([:], every: interval) { outage.contains($0) ? 0 : 1 }
        let all: [[Input.Series]] = [
            [(Labels(Self.target("web-7c9f-b") + [("__name__", "up")]), up.samples)],
            series(names.successes, source) { 1e6 + 10 * $0 },
            series(names.successes, destination) { 1e6 + 10 * $0 },
            series(names.failures, source) { 1e6 + $0 },
            series(names.failures, destination) { 1e6 + $0 + min(max($0, -2400), -2100) },
        ]
        try await node.write(Array(all.joined()))
        return try await node.read {
            try await TrafficCounter(storage: $0).count(
                TrafficSelection(kind: .istio, measure: measure),
                in: Slots(edges: [MeshNode.end - MeshNode.hour, MeshNode.end])
            ).doubts
        }
    }

    /// The measure `attempts` is left out, because it reads only the destination's proxy.
    @Test(arguments: Measure.allCases.filter { $0 != .attempts })
    func `every measure warns of ignored failures during an outage`(measure: Measure) async throws {
        let during = try await doubts(of: measure, outage: -2400...(-2100))
        #expect(during == [IgnoredExcess.warning])
        #expect(try await doubts(of: measure, outage: -900...(-600)) == [])
    }

    /// The outage has three failed scrapes, and only its first or its second half overlaps the ignored failures.
    @Test(arguments: [30, 60, 150, 300], [false, true])
    func `an outage is found at any scrape interval`(interval: Int, isLate: Bool) async throws {
        let step = Double(interval)
        let middle: Double = isLate ? -2100 : -2400
        let found = try await doubts(
            of: .requests,
            every: interval,
            outage: middle - step...middle + step
        )
        #expect(found == [IgnoredExcess.warning])
    }

    @Test func `a pod that cannot be scraped causes no warning if no failure is ignored`()
        async throws
    {
        let node = MeshNode()
        try await node.write(
            Self.series(.failedScrapes, stop: -3000, failures: 0...0, reporter: "source")
        )
        #expect(try await node.report().text(of: "warnings") == "")
    }

    /// Returns a node in which the scrapes of a second pod of the caller fail during `outage`.
    ///
    /// - Parameters:
    ///   - source: The total of the successes that the caller's first pod has reported at a given second.
    ///   - destination: The same total for the destination; nil leaves the sample out.
    private func nodeWithSuccesses(
        of measure: Measure,
        outage: ClosedRange<Double>,
        source: (Double) -> Double,
        destination: (Double) -> Double?
    ) async throws -> MeshNode {
        let metric = MetricKind.istio.metrics(of: measure)[0]
        let caller = Labels(Self.target("web-7c9f-a")).setting("__name__", to: metric.name)
        let callee = Labels(Self.target("cart-1") + [("reporter", "destination")])
        let up = Self.up(Self.target("web-7c9f-b")) { outage.contains($0) ? 0 : 1 }
        let sent = Input.series(caller) { metric.unit * source($0) }
        let received = Input.series(callee.setting("__name__", to: metric.name)) { second in
            destination(second).map { metric.unit * $0 }
        }
        let node = MeshNode()
        try await node.write([up, sent, received])
        return node
    }

    private func lastHour(
        of measure: Measure,
        in node: MeshNode
    ) async throws -> (total: Double, doubts: Set<ByteString>) {
        let counts = try await node.read {
            try await TrafficCounter(storage: $0).count(
                TrafficSelection(kind: .istio, measure: measure),
                in: Slots(edges: [MeshNode.end - MeshNode.hour, MeshNode.end])
            )
        }
        return (counts.flows.map(\.values.sum).sum.rounded(), counts.doubts)
    }

    /// The first pod has 100 events per second, and the second pod adds `rate` for twenty minutes.
    @Test(arguments: [
        (Measure.tcpBytes, 50.0, 420_000.0), (.durationSum, 50, 420_000), (.requests, 12, 374_400),
    ])
    func `an ignored excess of successes has a warning only during an outage`(
        measure: Measure,
        rate: Double,
        truth: Double
    ) async throws {
        let busy: ClosedRange<Double> = -2400...(-1200)
        func total(at second: Double) -> Double {
            let seconds = min(max(second, busy.lowerBound), busy.upperBound) - busy.lowerBound
            return 1e6 + 100 * second + rate * seconds
        }
        #expect(total(at: 0) - total(at: -3600) == truth)
        for outage in [busy, -900...(-600)] {
            let node = try await nodeWithSuccesses(
                of: measure,
                outage: outage,
                source: { 1e6 + 100 * $0 },
                destination: { total(at: $0) }
            )
            let expected: Set<ByteString> = outage == busy ? [IgnoredExcess.warning] : []
            let counted = try await lastHour(of: measure, in: node)
            #expect(counted.total == 360_000)
            #expect(counted.doubts == expected)
            let recorded = MeshNode()
            try await node.record(alsoIn: recorded)
            let doubts = try await lastHour(of: measure, in: recorded).doubts
            #expect(doubts.contains(IgnoredExcess.warning) == (outage == busy))
        }
    }

    /// The destination reports a burst in a later cell than the caller, because it lags or has missed scrapes.
    @Test(arguments: [Measure.tcpBytes, .durationSum, .requests], [false, true])
    func `an excess that scrape times explain has no warning during an outage`(
        measure: Measure,
        missesScrapes: Bool
    ) async throws {
        func total(at second: Double) -> Double {
            let burst: Double = second >= -2410 ? 60_000 : 0
            return 1e6 + 100 * second + burst
        }
        let missed: Range<Double> = (-2700)..<(-2100)
        let node = try await nodeWithSuccesses(
            of: measure,
            outage: -3000...(-1200),
            source: { total(at: $0) },
            destination: { missesScrapes && missed.contains($0) ? nil : total(at: $0 - 20) }
        )
        let counted = try await lastHour(of: measure, in: node)
        #expect(counted.total == 420_000)
        #expect(counted.doubts == [])
    }
}
