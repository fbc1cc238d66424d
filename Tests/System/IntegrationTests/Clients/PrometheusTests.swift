import Foundation
import ProcessSupport
import SuiteScheduling
import TestSupport
import Testing

extension IntegrationTests {
    @Suite(.tags(.startsClusters)) struct PrometheusTests {}
}

extension IntegrationTests.PrometheusTests {
    private static let tenant = "prometheus"

    @Test(
        .enabled(if: PrometheusProcess.isInstalled, "prometheus is not installed"),
        .enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed")
    )
    func `queries agree with the Prometheus that wrote the data`() throws {
        let single = try EngramProcess.single(keepsPort: true)
        let cluster = try LocalCluster(frontCount: 1)
        // This target is stopped later, so Prometheus writes staleness markers for it. Prometheus also writes them for
        // a target that is removed from a job.
        let mortal = try EngramProcess.single(keepsPort: true)
        let proxy = try TenantProxy(
            tenant: Self.tenant,
            upstreams: cluster.distributors.map(\.port)
        )
        let prometheus = try PrometheusProcess(
            targets: [
                ("engram", single.port), ("distributor", cluster.distributors[0].port),
                ("mortal", mortal.port), ("shrinking", single.port),
                ("shrinking", mortal.port),
            ],
            receivers: [single.port, proxy.port]
        )
        try prometheus.start()
        // Send a range query now, so that Prometheus's counter of these requests exists from the first scrape on.
        // Versions of Prometheus differ in how they extrapolate a counter that begins within the range.
        _ = try prometheus.queries.range("up", Moment.now - 1000...Moment.now, step: 1)
        let subjects = [
            Subject(name: "single", client: single.queries()),
            Subject(name: "cluster", client: cluster.queriers[0].queries(tenant: Self.tenant)),
        ]

        let first = try subjects.map { try awaitFirstSample($0, prometheus) }.max() ?? 0
        try awaitSamples(until: first + 12_000, subjects, prometheus)
        mortal.killNow()
        prometheus.targets.removeAll { $0.job == "shrinking" && $0.port == single.port }
        try prometheus.reload()
        try eventually(within: 60, "the end of targets", every: 0.3) {
            let alive = "engram_build_info{job=~\"mortal|shrinking\"}"
            return try prometheus.queries.instant(alive, at: Moment.now).isEmpty
        }
        let second = max(first + 30_000, Moment.now + 5_000)
        try awaitSamples(until: second, subjects, prometheus)
        var comparison = try PrometheusComparison(prometheus.queries, from: first, to: second)
        try comparison.checkThatItShowsStaleness()
        for subject in subjects { try comparison.check(subject, "memory") }

        try single.flush()
        try cluster.flush()
        for subject in subjects { try comparison.check(subject, "flush") }

        cluster.ingesters[1].killNow()
        for subject in subjects { try comparison.check(subject, "an ingester less") }
        let accepted = proxy.acceptedCount
        try eventually(within: 60, "writes with an ingester less") {
            proxy.acceptedCount > accepted + 2
        }
        try cluster.start()
        let third = try newestSample(prometheus.queries) + 6_000
        try awaitSamples(until: third, subjects, prometheus)
        comparison = try PrometheusComparison(prometheus.queries, from: first, to: third)
        for subject in subjects { try comparison.check(subject, "ingester back") }

        try prometheus.stop()
        #expect(try single.stop() == 0)
        #expect(Set(try cluster.stop()) == [0])
        try single.start()
        try cluster.start()
        let restart = Moment.now
        try prometheus.start()
        for subject in subjects { try comparison.check(subject, "restart") }
        for subject in subjects {
            try eventually(within: 60, "new samples after the restart", every: 0.3) {
                try newestSample(subject.client) > restart
            }
        }
    }

    /// - Returns: The time in milliseconds from which on all scraped samples are stored.
    private func awaitFirstSample(
        _ subject: Subject,
        _ prometheus: PrometheusProcess
    ) throws -> Int64 {
        var first: Int64?
        try eventually(within: 60, "samples in \(subject.name): \(prometheus.log)", every: 0.3) {
            let now = Moment.now
            let stored = try subject.client.samples("up", now - 120_000...now)
            first = stored.compactMap { $0.values?.first?.timestamp }.min()
            return first != nil
        }
        // Each target has been scraped once more after the first sample arrived.
        return (first ?? 0) + Int64(PrometheusProcess.scrapeInterval) * 1000
    }

    /// Waits until all servers have the samples up to a time.
    private func awaitSamples(
        until time: Int64,
        _ subjects: [Subject],
        _ prometheus: PrometheusProcess
    ) throws {
        let margin = Int64(PrometheusProcess.scrapeInterval) * 1000 + 500
        for client in [prometheus.queries] + subjects.map(\.client) {
            try eventually(within: 90, "samples of \(time): \(prometheus.log)", every: 0.3) {
                try newestSample(client) > time + margin
            }
        }
    }

    /// The time in milliseconds up to which all three permanent targets have samples; 0 if one has no recent sample.
    private func newestSample(_ client: QueryClient) throws -> Int64 {
        let now = Moment.now
        let selector = "up{job=~\"prometheus|engram|distributor\"}"
        let stored = try client.samples(selector, now - 60_000...now)
        let newest = stored.compactMap { $0.values?.last?.timestamp }
        return newest.count == 3 ? newest.min() ?? 0 : 0
    }
}
