import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension EnduranceTests {
    /// Two HA replicas that send the same series, and distributors that share elections through the store.
    @Suite(
        .enabled(if: ThrowawayPostgres.unavailableReason == nil, "PostgreSQL is not installed"),
        .timeLimit(.minutes(10))
    ) struct HAFailoverTests {}
}

extension EnduranceTests.HAFailoverTests {
    private static let tenant = "replicated"
    /// Milliseconds between scrapes.
    private static let step: Int64 = 200
    /// How much later the second replica scrapes.
    private static let offset: Int64 = 90

    /// One of two Prometheus servers.
    ///
    /// In each step it sends a scrape of three series.
    private struct Replica {
        let name: String
        let port: Int
        /// The time of the first scrape, in milliseconds since the Unix epoch.
        let start: Int64
        private(set) var statuses: [Int: Int] = [:]
        /// The time of the last scrape that was answered.
        private(set) var last: Int64 = 0

        init(_ name: String, port: Int, start: Int64) {
            self.name = name
            self.port = port
            self.start = start
        }

        mutating func run(until stop: StopFlag) throws {
            for scrape in 0... as PartialRangeFrom<Int64> {
                let time = start + scrape * step
                while Moment.now < time, !stop.isSet { sleepSeconds(0.005) }
                guard !stop.isSet else { return }
                try send(at: time)
            }
        }

        /// Sends a request again after a status 5xx, as Prometheus does.
        private mutating func send(at time: Int64) throws {
            var body = WriteRequestEncoder()
            for series in 0..<3 {
                let labels = Labels([
                    ("__name__", "scraped_total"), ("series", String(series)), ("cluster", "eu"),
                    ("__replica__", name),
                ])
                body.add(labels, timestamp: time, value: Double(time - start) / 1000)
            }
            for _ in 0..<200 {
                let answer = try HTTPConnection.send(
                    HTTPRequest.push(body).tenant(tenant),
                    port: port
                )
                statuses[answer.status, default: 0] += 1
                guard answer.status >= 500 else {
                    last = time
                    return
                }
                sleepSeconds(0.05)
            }
            throw TestSupportError("\(name) is refused: \(statuses)")
        }
    }

    @Test func `each sample is stored once, and none is missing after a failover`()
        throws
    {
        let cluster = try LocalCluster([
            "--limits-accept-ha-samples", "true", "--ha-tracker-failover-timeout", "10s",
            "--ha-tracker-sample-failover-timeout", "10s", "--ha-tracker-update-timeout", "500ms",
            "--ha-tracker-update-jitter", "100ms", "--ha-tracker-poll-interval", "300ms",
        ])
        try cluster.awaitConnections(tenant: "probe")
        let start = Moment.now / 1000 * 1000 + 1000
        let (stopFirst, stopSecond) = (StopFlag(), StopFlag())
        func background(_ replica: Replica, _ stop: StopFlag) -> Background<Replica> {
            Background {
                var replica = replica
                try replica.run(until: stop)
                return replica
            }
        }
        // The two replicas send to different distributors, which learn of each other's elections only from the store.
        let ports = cluster.distributors.map(\.port)
        let first = background(Replica("one", port: ports[0], start: start), stopFirst)
        try eventually(within: 30, "election of the first") {
            try cluster.distributors[0].electedReplica() == "one"
        }
        let second = background(
            Replica("two", port: ports[1], start: start + Self.offset),
            stopSecond
        )
        // The second replica sends for longer than the failover timeout.
        let sampleCount = Double(3 * (Moment.now + 11_000 - start) / Self.step)
        try eventually(within: 60, "requests of the second", every: 0.1) {
            let name = "engram_distributor_deduped_samples_total"
            let count = try? cluster.distributors[1].metric(name, where: "cluster=\"eu\"")
            return (count ?? 0) > sampleCount
        }
        #expect(try cluster.distributors[1].electedReplica() == "one")
        stopFirst.set()
        let one = try first.join()
        try eventually(within: 60, "failover", every: 0.1) {
            try cluster.distributors.allSatisfy { try $0.electedReplica() == "two" }
        }
        let failover = Moment.now
        try eventually(within: 60, "samples of the second after the failover", every: 0.2) {
            let times = try cluster.queriers[0].queries(tenant: Self.tenant)
                .samples("scraped_total", failover...Moment.now + 1).first?.values
            return (times?.count ?? 0) > 6
        }
        stopSecond.set()
        let two = try second.join()

        #expect(Set(one.statuses.keys) == [204])
        #expect((two.statuses[202] ?? 0) > 10 && (two.statuses[204] ?? 0) > 5, "\(two.statuses)")
        for querier in cluster.queriers {
            let found = try querier.queries(tenant: Self.tenant)
                .samples("scraped_total", start...two.last)
            #expect(found.count == 3)
            for (number, series) in found.enumerated() {
                #expect(
                    series.metric == [
                        "__name__": "scraped_total", "series": String(number), "cluster": "eu",
                    ]
                )
                let times = (series.values ?? []).map(\.timestamp)
                // All scrapes of the first replica, then the later ones of the second replica.
                let ofFirst = stride(from: start, through: one.last, by: Int(Self.step))
                let ofSecond = stride(
                    from: start + Self.offset,
                    through: two.last,
                    by: Int(Self.step)
                ).filter { $0 > one.last }
                #expect(times == Array(ofFirst) + ofSecond)
            }
        }
        let deduped = try cluster.distributors[1].metric(
            "engram_distributor_deduped_samples_total",
            where: "cluster=\"eu\""
        )
        #expect(deduped >= 30)
        #expect(
            try cluster.distributors[1].metric("engram_distributor_ha_replayed_samples_total") > 0
        )
    }
}
