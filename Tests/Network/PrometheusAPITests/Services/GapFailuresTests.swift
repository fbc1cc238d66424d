import Ingestion
import JSONCoding
import MetricsModel
import TestSupport
import Testing

@testable import Traffic

/// A caller sends one request each second, and the requests fail while the caller is not scraped.
@Suite struct GapFailuresTests {
    private typealias Input = ServiceReportTests

    private static let destination: Labels = ["pod": "cart-1", "reporter": "destination"]

    /// The series of a proxy that sees all requests, of which those in `outage` fail.
    ///
    /// The proxy also sees a failed attempt in each second of `retries`. It is scraped `phase` seconds before the
    /// caller.
    private func proxy(
        _ labels: Labels = destination,
        outage: ClosedRange<Double>,
        retries: ClosedRange<Double> = 0...0,
        phase: Int = 0
    ) -> [Input.Series] {
        func count(_ span: ClosedRange<Double>, at second: Double) -> Double {
            min(max(second - Double(phase), span.lowerBound), span.upperBound) - span.lowerBound
        }
        return [
            Input.series(labels) { 1e6 + $0 - Double(phase) - count(outage, at: $0) },
            Input.series(labels.setting("response_code", to: "503")) {
                count(outage, at: $0) + count(retries, at: $0)
            },
        ].map { series in
            var series = series
            series.samples.timestamps = series.samples.timestamps.map { $0 - 1000 * Int64(phase) }
            return series
        }
    }

    /// The failures and warnings of reports on the head, on blocks with summaries, and on recordings.
    private func reports(
        of series: [Input.Series]
    ) async throws -> [(failures: Double, warnings: String)] {
        let (node, recorded) = (MeshNode(), MeshNode())
        try await node.write(series)
        var reports = [try await node.report(), try await node.report(hours: 100)]
        _ = await node.node.ingester.flushAll()
        reports.append(try await node.report(hours: 100))
        try await node.record(alsoIn: recorded)
        reports.append(try await recorded.report())
        return try reports.map {
            (try #require($0.row("cart")?.counts[1]).rounded(), $0.text(of: "warnings"))
        }
    }

    @Test(arguments: Effort.seeds(0..<18 as Range<UInt64>))
    func `failures after the last scrape of a caller count, but its earlier retries do not`(
        seed: UInt64
    ) async throws {
        var random = SeededGenerator(seed: seed)
        let stop =
            -30 * Double(Int.random(in: 6...(seed.isMultiple(of: 2) ? 8 : 100), using: &random))
        let phase = seed < 6 ? 0 : Int.random(in: 1..<30, using: &random)
        let end = seed.isMultiple(of: 3) ? stop + 120 : -Double(phase)
        let reports = try await reports(
            of: [Input.series { $0 > stop ? nil : 1e6 + $0 }]
                + proxy(outage: stop...end, retries: -5000...(-4000), phase: phase)
        )
        // The destination's first scrape after `stop` also covers requests that the caller has already reported. So the
        // failures in that scrape may be missing from the count.
        let lost = phase == 0 ? 0 : Double(30 - phase)
        for (index, report) in reports.enumerated() {
            #expect(
                (end - stop - lost...end - stop).contains(report.failures),
                "report \(index) from \(stop) s to \(end) s, phase \(phase)"
            )
            #expect(report.warnings.contains("missing or late"), "report \(index)")
        }
        #expect(reports[2].failures == reports[1].failures)
    }

    /// When the caller is scraped again, its own counter includes the failures since its restart.
    @Test(arguments: [5.0, 10, 14, 25], [0, 0.5, 1])
    func `failures count once if their caller restarts while it is not scraped`(
        minutes: Double,
        restartAt fraction: Double
    ) async throws {
        let (stop, length) = (-2280.0, 60 * minutes)
        let (restart, end) = (stop + fraction * length, stop + length)
        let caller = [
            Input.series { $0 <= stop ? 1e6 + $0 : $0 <= end ? nil : $0 - end },
            Input.series(["response_code": "503"]) {
                $0 <= stop ? 1e4 : $0 <= end ? nil : end - restart
            },
        ]
        for (index, report) in try await reports(of: caller + proxy(outage: stop...end))
            .enumerated()
        {
            #expect(report.failures == length, "report \(index)")
        }
    }

    @Test func `failures count once if a waypoint and the destination both report them`()
        async throws
    {
        let waypoint: Labels = ["pod": "waypoint-1", "reporter": "waypoint"]
        let reports = try await reports(
            of: [Input.series { $0 > -2280 ? nil : 1e6 + $0 }]
                + proxy(waypoint, outage: -2280...(-2160)) + proxy(outage: -2280...(-2160))
        )
        #expect(reports.map(\.failures) == [120, 120, 120, 120])
    }

    /// A job runs for five minutes in each quarter of an hour, and one in ten of its requests is retried once.
    ///
    /// The job ends up to 10 s after its last scrape, so only the destination reports its last requests, spread over
    /// two scrapes. Engram compares the counts of the two proxies per five-minute interval, and the job ends in the
    /// middle of one. The destination's extra requests are thus a small part of that interval's count, so Engram does
    /// not mistake them for the requests of a caller that is not scraped.
    @Test(arguments: Effort.seeds(0..<8 as Range<UInt64>))
    func `the retries just after the last scrape of a job do not count`(seed: UInt64) async throws {
        var random = SeededGenerator(seed: seed)
        let starts = stride(from: -6750.0, to: -400, by: 900).map {
            $0 + Double(Int.random(in: 6...10, using: &random))
        }
        func requests(since start: Double, at second: Double) -> Double {
            min(max(0, second - start), 300)
        }
        let jobs = starts.map { start in
            Input.series(["pod": "job\(start)"]) {
                $0 > start && $0 < start + 300 ? 10 * ($0 - start) : nil
            }
        }
        let phase = Int64.random(in: 25..<30, using: &random)
        let destination = [("200", 10.0), ("503", 1)].map { code, rate in
            var series = Input.series(Self.destination.setting("response_code", to: code)) {
                second in
                1e6 + rate * starts.map { requests(since: $0, at: second - Double(phase)) }.sum
            }
            series.samples.timestamps = series.samples.timestamps.map { $0 - 1000 * phase }
            return series
        }
        for (index, report) in try await reports(of: jobs + destination).enumerated() {
            #expect(report.failures == 0, "report \(index)")
        }
    }

    /// The caller's series of failures appears only after the pause, with all failures of the pause.
    @Test(arguments: [-2280.0, -2400, -2505], [420.0, 720])
    func `failures count once if their caller pauses without a restart`(
        stop: Double,
        length: Double
    ) async throws {
        let end = stop + length
        let caller = [
            Input.series(every: 15) { $0 <= stop ? 1e6 + $0 : $0 <= end ? nil : 1e6 + $0 - length },
            Input.series(["response_code": "503"], every: 15) { $0 <= end ? nil : length },
        ]
        for (index, report) in try await reports(of: caller + proxy(outage: stop...end))
            .enumerated()
        {
            #expect(report.failures == length, "report \(index)")
            #expect(report.warnings.contains("count at their next scrape"), "report \(index)")
        }
    }

    @Test(arguments: [-2280.0, -2400, -2520])
    func `a waypoint with retries adds nothing while the caller pauses`(stop: Double) async throws {
        let node = MeshNode()
        try await node.write(
            [Input.series { $0 > stop && $0 < stop + 720 ? nil : 1e6 + $0 }]
                + proxy(
                    ["pod": "waypoint-1", "reporter": "waypoint"],
                    outage: 0...0,
                    retries: -7200...0
                )
        )
        #expect(try await node.report().row("cart")?.counts == [3600, 0])
    }

    @Test func `a range that ends during a pause of the caller has a warning`() async throws {
        let node = MeshNode()
        var caller = Input.series { $0 > -900 && $0 < -300 ? nil : 1e6 + $0 }
        caller.samples.timestamps = caller.samples.timestamps.map { $0 + 7 * MeshNode.minute }
        try await node.write([caller, Input.steady(1, Self.destination)])
        #expect(try await node.report().text(of: "warnings").contains("may lie outside the range"))
    }

    /// The cases are no missed scrapes, four minutes of missed scrapes without a restart, and an exit of the caller.
    ///
    /// The caller exits directly after its last request.
    @Test(arguments: [0...0, -2900...(-2660), -1500...1] as [ClosedRange<Double>])
    func `retries neither count nor have a warning if the caller reports all its requests`(
        unscraped: ClosedRange<Double>
    ) async throws {
        let end = unscraped.upperBound > 0 ? unscraped.lowerBound : 0
        let reports = try await reports(of: [
            Input.series {
                $0 > unscraped.lowerBound && $0 < unscraped.upperBound ? nil : 1e6 + $0
            },
            Input.series(Self.destination) { 1e6 + min($0, end) },
            Input.series(Self.destination.setting("response_code", to: "503")) {
                max(0, min($0, end) + 3000)
            },
        ])
        for (index, report) in reports.enumerated() {
            #expect(report.failures == 0 && report.warnings == "", "report \(index)")
        }
    }

    @Test(arguments: [1, 100] as [Int64])
    func `the headline names an outage that began when its caller was no longer scraped`(
        hours: Int64
    ) async throws {
        let node = MeshNode()
        try await node.write(
            [Input.series { $0 > -1950 ? nil : 1e6 + $0 }] + proxy(outage: -1950...0)
        )
        let heading = try await node.report(hours: hours).heading
        #expect(heading.contains("fail") && !heading.contains("no samples"), "\(heading)")
    }
}
