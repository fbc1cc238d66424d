import Ingestion
import JSONCoding
import MetricsModel
import TestSupport
import Testing

@testable import NetworkFixtures
@testable import Traffic

/// Compares Engram's counts with the true counts of a simulated proxy.
///
/// The proxy has rare failures, and its series get staleness markers when they vanish.
@Suite struct HiddenResetTests {
    enum Trouble: CaseIterable { case failedScrapes, restarts, expiry, all }

    private struct Proxy {
        var series = ["200", "404", "503"].map {
            ServiceReportTests.series(["response_code": $0]) { _ in nil }
        }
        var up = SampleColumns()
        /// For each series, the true number of requests that were included in at least one scrape.
        var truth = [0.0, 0, 0]

        init(_ trouble: Trouble, isBusy: Bool, seed: UInt64) {
            var random = SeededGenerator(seed: seed)
            func happens(oneIn count: Int) -> Bool {
                Int.random(in: 0..<count, using: &random) == 0
            }
            var counters = Array(
                repeating: (value: 0.0, unscraped: 0.0, idleMinutes: 0, isExposed: false),
                count: 3
            )
            var lastRestart = 0
            for minute in 0...480 {
                let isSettled = minute > lastRestart + 10
                let restarts =
                    [.restarts, .all].contains(trouble) && isSettled && happens(oneIn: 150)
                let fails =
                    [.failedScrapes, .all].contains(trouble) && isSettled && happens(oneIn: 60)
                if restarts { lastRestart = minute }
                let time = MeshNode.end + Int64(minute - 480) * MeshNode.minute
                up.append(timestamp: time, value: fails ? 0 : 1, start: 0)
                for index in counters.indices {
                    var counter = counters[index]
                    let count: Double =
                        minute < 2 ? 0 : index == 0 && isBusy ? 100 : happens(oneIn: 15) ? 1 : 0
                    counter.idleMinutes = count > 0 ? 0 : counter.idleMinutes + 1
                    if restarts || [.expiry, .all].contains(trouble) && counter.idleMinutes > 5 {
                        (counter.value, counter.unscraped) = (0, 0)
                    }
                    (counter.value, counter.unscraped) = (
                        counter.value + count, counter.unscraped + count
                    )
                    let isExposed = !fails && (counter.value > 0 || minute < 2)
                    if isExposed { truth[index] += exchange(&counter.unscraped, with: 0) }
                    if exchange(&counter.isExposed, with: isExposed) || isExposed {
                        series[index].samples.append(
                            timestamp: time,
                            value: isExposed ? counter.value : StaleMarker.value,
                            start: 0
                        )
                    }
                    counters[index] = counter
                }
            }
        }
    }

    @Test(arguments: Trouble.allCases, Effort.seeds(0..<40 as Range<UInt64>))
    func `only a count with a warning differs from the truth`(
        trouble: Trouble,
        seed: UInt64
    ) async throws {
        let (node, recorded, isBusy) = (MeshNode(), MeshNode(), seed.isMultiple(of: 2))
        let proxy = Proxy(trouble, isBusy: isBusy, seed: seed)
        let hasUp = !seed.isMultiple(of: 3)
        try await node.write(proxy.series)
        if hasUp {
            try await node.write([(labels: ["__name__": "up", "pod": "web-1"], samples: proxy.up)])
        }
        if seed % 4 < 2 { _ = await node.node.ingester.flushAll() }
        let objective = try MeshNode.objective(
            #"total: istio_requests_total, bad: 'istio_requests_total{response_code="503"}', period: 8h"#
        )
        try await node.record(
            [Recording.ofMesh[0], objective.indicator.recording],
            alsoIn: recorded
        )
        for target in [node, recorded] {
            let (report, budget) = (
                try await target.report(hours: 8), try await target.budget(of: objective)
            )
            for (counts, answer) in [
                (report.row("cart")?.counts, report),
                (["events", "bad"].map { budget[$0]?.number }, budget),
            ] {
                let warns = answer.text(of: "warnings").contains(HiddenResets.warning.string)
                if isBusy, trouble == .failedScrapes { #expect(!warns) }
                if !warns || trouble == .failedScrapes || (isBusy || hasUp) && trouble == .expiry {
                    #expect(
                        counts == [proxy.truth.sum, proxy.truth[2]],
                        "\(answer.text(of: "warnings"))"
                    )
                }
            }
        }
    }

    @Test(arguments: [0.0, 300])
    func
        `failures that overtake their old count after a restart are counted, or have a warning if no scrape lacks them`(
            delay: Double
        ) async throws
    {
        let node = MeshNode()
        try await node.write([
            ServiceReportTests.series { $0 < -1800 ? 1e6 + $0 : $0 + 1800 },
            ServiceReportTests.series(["response_code": "503"]) {
                $0 < -1800 ? 40 : $0 >= delay - 1800 ? 45 : $0 == -1800 ? StaleMarker.value : nil
            },
        ])
        let report = try await node.report()
        #expect(report.row("cart")?.counts[1] == (delay > 0 ? 45 : 5))
        #expect(report.text(of: "warnings") == (delay > 0 ? "" : HiddenResets.warning.string))
    }

    @Test(arguments: [60.0, 600])
    func `a second pod that shares a series for a short time causes a warning`(
        length: Double
    ) async throws {
        let node = MeshNode()
        try await node.write([
            ServiceReportTests.series {
                (-1800..<length - 1800).contains($0) && Int($0).isMultiple(of: 60)
                    ? $0 + 1800 : 8000 + $0
            }
        ])
        let objective = try MeshNode.objective(
            #"total: istio_requests_total, bad: 'istio_requests_total{response_code="503"}'"#
        )
        for answer in [try await node.report(), try await node.budget(of: objective)] {
            #expect(answer.text(of: "warnings").contains("fall without a restart"))
        }
    }

    @Test(arguments: [false, true], [2, 80] as [Int64])
    func `a new start timestamp is a reset`(isFlushed: Bool, hours: Int64) async throws {
        let node = MeshNode()
        var failures = ServiceReportTests.series(["response_code": "503"]) { $0 < -6000 ? nil : 1 }
        failures.samples.startTimestamps = failures.samples.timestamps.map {
            $0 - $0 % 600_000 - 1000
        }
        try await node.write([ServiceReportTests.steady(1), failures])
        if isFlushed { _ = await node.node.ingester.flushAll() }
        let report = try await node.report(hours: hours)
        #expect(report.row("cart")?.counts == [7211, 11] && report.text(of: "warnings") == "")
    }
}
