import ClusterInterface
import MetricsModel
import RemoteWrite
import TestSupport
import Testing

@testable import Distribution

/// Requests of HA replicas to distributors.
@Suite struct HAWriteTests {
    private let start = HAReplicas.start
    private let cluster = HAClusterID(tenant: .anonymous, cluster: "eu")

    @Test func `only samples of the elected replica are stored, without the replica label`()
        async throws
    {
        let replicas = HAReplicas()
        for step in 0..<10 as Range<Int64> {
            let time = start + step * 15_000
            let stored = try await replicas.push(HAReplicas.scrape(by: "a", at: time), at: time)
            #expect(stored.samplesWritten == 3 && !stored.isDeduplicated)
            let other = try await replicas.push(
                HAReplicas.scrape(by: "b", at: time + 200),
                at: time + 300
            )
            #expect(other.isDeduplicated && other.samplesWritten == 0 && other.isComplete)
            #expect(other.dropped.samples == 3)
        }
        for series in 0..<3 {
            let samples = await replicas.samples(series: series)
            #expect(samples.map(\.0) == (0..<10).map { start + $0 * 15_000 })
            let value = HAReplicas.value(of: "a", series: series)
            #expect(samples.allSatisfy { $0.1 == value })
        }
        let expected = Set(
            (0..<3).map {
                (["__name__": "up", "cluster": "eu", "pod": "pod-\($0)"] as Labels).key
            }
        )
        #expect(replicas.keys == expected)
        let deduped = "engram_distributor_deduped_samples_total"
        #expect(replicas.metrics.count(deduped, "tenant=anonymous", "cluster=eu") == 30)
        let requests = "engram_distributor_requests_total"
        #expect(replicas.metrics.count(requests, "outcome=deduplicated") == 10)
        #expect(replicas.metrics.count(requests, "outcome=stored") == 10)
        #expect(
            replicas.metrics.count("engram_distributor_ha_elections_total", "reason=first") == 1
        )
        // The failover buffer does not keep requests that no failover would need.
        #expect(replicas.distributors[0].haClusters.map(\.keptSize)[0] < 1000)
    }

    @Test func `a request without one of the labels is stored unchanged`() async throws {
        let replicas = HAReplicas()
        for labels in [
            [("__name__", "up"), ("__replica__", "a")], [("__name__", "up"), ("cluster", "eu")],
            [("__name__", "up"), ("__replica__", ""), ("cluster", "eu"), ("x", "1")],
        ] {
            var writer = WireWriter()
            writer.series(labels, [(start, 1)])
            writer.series(
                [("__name__", "second"), ("__replica__", "b"), ("cluster", "eu")],
                [(start, 2)]
            )
            let outcome = try await replicas.push(writer, at: start)
            #expect(outcome.samplesWritten == 2 && !outcome.isDeduplicated)
        }
        #expect(replicas.keys.contains((["__name__": "up", "__replica__": "a"] as Labels).key))
        let second: Labels = ["__name__": "second", "__replica__": "b", "cluster": "eu"]
        #expect(replicas.keys.contains(second.key))
        #expect(replicas.store.history.isEmpty)
    }

    @Test func `the first series decides for all, and all lose the replica label`()
        async throws
    {
        let replicas = HAReplicas()
        var writer = WireWriter()
        // The labels are out of order, so that the replica label is found only after sorting.
        writer.series([("cluster", "eu"), ("__replica__", "a"), ("__name__", "one")], [(start, 1)])
        writer.series([("zone", "z"), ("__name__", "two"), ("__replica__", "b")], [(start, 1)])
        writer.series([("__name__", "three"), ("job", "x")], [(start, 1)])
        writer.series(
            [("__name__", "four"), ("__replica__", "a"), ("__replica__", "b")],
            [(start, 1)]
        )
        let outcome = try await replicas.push(writer, at: start)
        #expect(outcome.samplesWritten == 3)
        #expect(outcome.refused == [.duplicateLabelNames: 1])
        #expect(
            replicas.keys == [
                (["__name__": "one", "cluster": "eu"] as Labels).key,
                (["__name__": "two", "zone": "z"] as Labels).key,
                (["__name__": "three", "job": "x"] as Labels).key,
            ]
        )
    }

    @Test func `requests of remote write 2_0 are deduplicated too`() async throws {
        let replicas = HAReplicas()
        func push(_ replica: String, _ time: Int64) async throws -> PushOutcome {
            var writer = SymbolWriter()
            writer.series(
                [("__name__", "up"), ("__replica__", replica), ("cluster", "eu")],
                [(time, 1, time - 5)]
            )
            return try await replicas.distributors[0].push(
                tenant: .anonymous,
                body: writer.compressed,
                version: .two,
                now: time,
                limits: replicas.limits
            )
        }
        #expect(try await push("a", start).samplesWritten == 1)
        #expect(try await push("b", start).isDeduplicated)
        #expect(replicas.keys == [(["__name__": "up", "cluster": "eu"] as Labels).key])
    }

    @Test(arguments: [1, 2])
    func `after a failover no scrape is missing and none is stored twice`(
        distributors: Int
    ) async throws {
        let replicas = HAReplicas(distributors: distributors)
        let last = try await run(replicas, seconds: 300, until: 100) { _, replica in
            distributors == 1 || replica == "a" ? 0 : 1
        }
        try await expectNoGap(replicas, lastOfFirst: last)
        let elections = "engram_distributor_ha_elections_total"
        #expect(replicas.metrics.count(elections, "reason=failover") == 1)
        let replayed = "engram_distributor_ha_replayed_samples_total"
        #expect((replicas.metrics.count(replayed) ?? 0) >= 3)
        #expect(replicas.store.history.last?.row.replica == "b")
        for distributor in replicas.distributors {
            #expect(distributor.haClusters.map(\.replica) == ["b"])
            #expect(distributor.haClusters[0].keptSize == 0)
        }
    }

    @Test func `each distributor replays its own part of the failover buffer`() async throws {
        let replicas = HAReplicas(distributors: 3)
        // Successive requests go to different distributors.
        let last = try await run(replicas, seconds: 400, until: 130) { second, replica in
            Int(second / 15 + (replica == "a" ? 0 : 1)) % 3
        }
        try await expectNoGap(replicas, lastOfFirst: last)
    }

    @Test
    func `a replica that returns is not elected until the other one fails`()
        async throws
    {
        let replicas = HAReplicas()
        func scrape(_ replica: String, _ second: Int64) async throws -> PushOutcome {
            let time = start + second * 1000
            return try await replicas.push(HAReplicas.scrape(by: replica, at: time), at: time)
        }
        _ = try await scrape("a", 0)
        for second in stride(from: 1, through: 46, by: 15) {
            _ = try await scrape("b", Int64(second))
        }
        #expect(replicas.store.history.last?.row.replica == "b")
        #expect(try await scrape("a", 50).isDeduplicated)
        #expect(try await scrape("a", 65).isDeduplicated)
        // Replica `b` has been silent since second 46, so `a` is elected again.
        #expect(try await scrape("a", 80).samplesWritten == 3)
        let samples = await replicas.samples()
        #expect(samples.map { ($0.0 - start) / 1000 } == [0, 1, 16, 31, 46, 50, 65, 80])
        let (a, b) = (HAReplicas.value(of: "a", series: 0), HAReplicas.value(of: "b", series: 0))
        #expect(samples.map(\.1) == [a, b, b, b, b, a, a, a])
    }

    @Test
    func `a request that causes an election is stored without samples that are there already`()
        async throws
    {
        let replicas = HAReplicas()
        try await replicas.push(HAReplicas.scrape(by: "a", at: start), at: start)
        var late = WireWriter()
        late.series(
            [("__name__", "up"), ("__replica__", "b"), ("cluster", "eu"), ("pod", "pod-0")],
            // Samples before, at and after the time of the last sample of `a`.
            [(start - 10, 9), (start, 9), (start + 10, 9), (start + 31_000, 9)]
        )
        let outcome = try await replicas.push(late, at: start + 31_000)
        #expect(outcome.samplesWritten == 2 && outcome.isComplete)
        #expect(await replicas.samples().map(\.0) == [start, start + 10, start + 31_000])
        let deduped = "engram_distributor_deduped_samples_total"
        #expect(replicas.metrics.count(deduped, "tenant=anonymous", "cluster=eu") == 2)
    }

    @Test func `a replica that lags behind is not elected, however long the other one is silent`()
        async throws
    {
        let replicas = HAReplicas()
        try await replicas.push(HAReplicas.scrape(by: "a", at: start), at: start)
        for second in stride(from: 60, to: 600, by: 15) as StrideTo<Int64> {
            // The samples of `b` start four minutes behind the clock, and slowly catch up.
            let time = start + second * 1000 - 240_000 + second * 100
            let now = start + second * 1000
            let outcome = try await replicas.push(HAReplicas.scrape(by: "b", at: time), at: now)
            #expect(outcome.isDeduplicated == (time <= start + 30_000), "\(second)")
        }
        // There is no gap after the last sample of `a`.
        let samples = await replicas.samples()
        #expect(zip(samples, samples.dropFirst()).allSatisfy { $1.0 - $0.0 <= 17_000 })
    }

    @Test func `distributors that first see different replicas agree on one`() async throws {
        for _ in 0..<20 {
            let replicas = HAReplicas(distributors: 2)
            let first = Task {
                try await replicas.push(HAReplicas.scrape(by: "a", at: start), at: start)
            }
            let second = Task {
                try await replicas.push(
                    HAReplicas.scrape(by: "b", at: start),
                    at: start,
                    through: 1
                )
            }
            let outcomes = try await [first.value, second.value]
            #expect(outcomes.count { $0.isDeduplicated } == 1)
            #expect(replicas.store.rowCount == 1 && replicas.store.history.count == 1)
            let elected = replicas.distributors.flatMap { $0.haClusters.map(\.replica) }
            #expect(Set(elected).count == 1 && elected.count == 2)
        }
    }

    @Test func `many concurrent requests of a new cluster cause one election`() async throws {
        let replicas = HAReplicas()
        let outcomes = try await withThrowingTaskGroup(of: PushOutcome.self) { group in
            for number in 0..<40 {
                group.addTask {
                    try await replicas.push(
                        HAReplicas.scrape(by: "a", at: start + Int64(number), series: 0..<1),
                        at: start
                    )
                }
            }
            return try await group.reduce(into: []) { $0.append($1) }
        }
        #expect(outcomes.allSatisfy { $0.samplesWritten == 1 })
        #expect(replicas.store.history.count == 1)
    }

    @Test func `while the store is away the elected replica is stored, and no other is elected`()
        async throws
    {
        let replicas = HAReplicas()
        try await replicas.push(HAReplicas.scrape(by: "a", at: start), at: start)
        replicas.store.set(isAway: true)
        for step in 1..<20 as Range<Int64> {
            let time = start + step * 15_000
            try await replicas.tend(at: time, polling: true)
            let outcome = try await replicas.push(HAReplicas.scrape(by: "a", at: time), at: time)
            #expect(outcome.samplesWritten == 3)
            let other = try await replicas.push(HAReplicas.scrape(by: "b", at: time), at: time)
            #expect(other.isDeduplicated)
        }
        // Now the elected replica is silent. The other one has to try again.
        let time = start + 20 * 15_000 + 60_000
        for what in [
            HAReplicas.scrape(by: "b", at: time),
            HAReplicas.scrape(by: "x", at: time, cluster: "new"),
        ] {
            let error = await #expect(throws: PushError.self) {
                try await replicas.push(what, at: time)
            }
            guard case .electionFailed(let cause, let seconds) = error else {
                Issue.record("\(String(describing: error))")
                continue
            }
            #expect(cause.contains("does not answer") && seconds > 0)
        }
        // The election in the cluster "new" has failed, so the distributor keeps nothing about that cluster.
        #expect(replicas.distributors[0].haClusters.map(\.cluster) == [cluster])
        replicas.store.set(isAway: false)
        let outcome = try await replicas.push(HAReplicas.scrape(by: "b", at: time), at: time + 1)
        #expect(outcome.samplesWritten == 3)
        #expect(replicas.metrics.count("engram_distributor_ha_store_failures_total") ?? 0 >= 2)
    }

    @Test func `an election that the store has lost is written again`() async throws {
        let replicas = HAReplicas()
        try await replicas.push(HAReplicas.scrape(by: "a", at: start), at: start)
        replicas.store.removeAll()
        try await replicas.tend(at: start + 1000, polling: true)
        #expect(replicas.store.rowCount == 1)
        #expect(replicas.store.history.last?.row.replica == "a")
        #expect(replicas.store.history.last?.row.newestSample == start)
    }

    @Test func `clusters that are silent for long are forgotten`() async throws {
        let replicas = HAReplicas(maximumClusters: 1)
        try await replicas.push(HAReplicas.scrape(by: "a", at: start), at: start)
        let later = start + 1_800_001
        try await replicas.tend(at: later, polling: true)
        #expect(replicas.distributors[0].haClusters.isEmpty)
        replicas.store.set(now: later + 100_000)
        try await replicas.distributors[0].forgetSilentClusters()
        #expect(replicas.store.rowCount == 0)
        let new = HAReplicas.scrape(by: "a", at: later, cluster: "us")
        #expect(try await replicas.push(new, at: later).samplesWritten == 3)
    }

    @Test func `a forgotten cluster loses its counter, and a live one keeps it`() async throws {
        let replicas = HAReplicas()
        for (name, time) in [("eu", start), ("us", start + 1_800_000)] {
            for replica in ["a", "b"] {
                let scrape = HAReplicas.scrape(by: replica, at: time, cluster: name)
                try await replicas.push(scrape, at: time)
            }
        }
        let deduped = "engram_distributor_deduped_samples_total"
        #expect(replicas.metrics.count(deduped, "tenant=anonymous", "cluster=eu") == 3)
        try await replicas.tend(at: start + 1_800_001, polling: true)
        #expect(replicas.metrics.count(deduped, "tenant=anonymous", "cluster=eu") == nil)
        #expect(replicas.metrics.count(deduped, "tenant=anonymous", "cluster=us") == 3)
    }

    @Test func `clusters above the limit are refused with the limit`() async throws {
        let replicas = HAReplicas(maximumClusters: 2)
        for name in ["one", "two"] {
            try await replicas.push(HAReplicas.scrape(by: "a", at: start, cluster: name), at: start)
        }
        let third = HAReplicas.scrape(by: "a", at: start, cluster: "three")
        let error = await #expect(throws: PushError.self) {
            try await replicas.push(third, at: start)
        }
        #expect(error == .tooManyHAClusters(cluster: "three", limit: 2))
        #expect(error?.description.contains("too_many_ha_clusters") == true)
        #expect(error?.retryAfterSeconds == nil)
        // Another tenant's clusters are its own.
        let other = try TenantID("other")
        #expect(try await replicas.push(third, at: start, tenant: other).samplesWritten == 3)
        #expect(
            try await replicas.push(
                HAReplicas.scrape(by: "b", at: start, cluster: "two"),
                at: start
            )
            .isDeduplicated
        )
    }

    @Test func `label values that cannot be names are refused`() async throws {
        let replicas = HAReplicas()
        func push(_ cluster: [UInt8], _ replica: [UInt8]) async -> PushError? {
            var writer = WireWriter()
            writer.message(1) { series in
                for (name, value) in [
                    ("__name__", Array("up".utf8)), ("__replica__", replica), ("cluster", cluster),
                ] {
                    series.message(1) { label in
                        label.message(1, Array(name.utf8))
                        label.message(2, value)
                    }
                }
                series.sample(start, 1)
            }
            do throws(PushError) {
                try await replicas.push(writer, at: start)
                return nil
            } catch {
                return error
            }
        }
        let good = Array("x".utf8)
        let long = [UInt8](repeating: 0x61, count: 1025)
        for bad in [[0xff], [0x61, 0], long] as [[UInt8]] {
            for (cluster, replica, name) in [(bad, good, "cluster"), (good, bad, "__replica__")] {
                let error = await push(cluster, replica)
                guard case .invalidHALabel(let found, _) = error else {
                    Issue.record("\(String(describing: error))")
                    continue
                }
                #expect(found == name)
            }
        }
        #expect(replicas.store.history.isEmpty)
        let strange = Array("'; drop table x; -- \u{1}\u{10FFFF}<b>".utf8)
        #expect(await push(strange, strange) == nil)
        #expect(replicas.store.history.count == 1)
    }

    @Test func `the failover buffer keeps its limit, and drops the oldest requests first`()
        async throws
    {
        let replicas = HAReplicas(keptBytes: 5000)
        try await replicas.push(HAReplicas.scrape(by: "a", at: start), at: start)
        for second in 1...25 as ClosedRange<Int64> {
            let time = start + second * 1000
            try await replicas.push(HAReplicas.scrape(by: "b", at: time), at: time)
            #expect(replicas.distributors[0].haClusters[0].keptSize <= 5000)
        }
        let dropped = replicas.metrics.count("engram_distributor_ha_dropped_requests_total") ?? 0
        #expect(dropped > 0)
        try await replicas.push(HAReplicas.scrape(by: "b", at: start + 31_000), at: start + 31_000)
        let times = await replicas.samples().map { ($0.0 - start) / 1000 }
        #expect(times == [0] + (dropped + 1...25) + [31])
    }

    @Test func `refusals during a replay are counted, and are not in a response`()
        async throws
    {
        let replicas = HAReplicas()
        try await replicas.push(HAReplicas.scrape(by: "a", at: start), at: start)
        try await replicas.push(HAReplicas.scrape(by: "b", at: start + 5000), at: start + 5000)
        for ingester in replicas.cluster.ingesters {
            ingester.set { $0.refused[HAReplicas.start + 5000] = .newValueForTimestamp }
        }
        let outcome = try await replicas.push(
            HAReplicas.scrape(by: "b", at: start + 40_000),
            at: start + 40_000
        )
        #expect(outcome.isComplete && outcome.message == nil && outcome.samplesWritten == 3)
        #expect(replicas.metrics.count("engram_distributor_ha_replay_refused_samples_total") == 3)
    }

    @Test func `a replay that fails continues with the next request`() async throws {
        let replicas = HAReplicas()
        try await replicas.push(HAReplicas.scrape(by: "a", at: start), at: start)
        try await replicas.push(HAReplicas.scrape(by: "b", at: start + 15_000), at: start + 15_000)
        for ingester in replicas.cluster.ingesters { ingester.set { $0.fails = true } }
        let late = HAReplicas.scrape(by: "b", at: start + 40_000)
        let error = await #expect(throws: PushError.self) {
            try await replicas.push(late, at: start + 40_000)
        }
        #expect(error?.retryAfterSeconds != nil)
        for ingester in replicas.cluster.ingesters { ingester.set { $0.fails = false } }
        #expect(try await replicas.push(late, at: start + 41_000).samplesWritten == 3)
        #expect(await replicas.samples().map(\.0) == [start, start + 15_000, start + 40_000])
    }

    @Test func `samples that could not be stored are replayed from the other replica`() async throws
    {
        let replicas = HAReplicas()
        try await replicas.push(HAReplicas.scrape(by: "a", at: start), at: start)
        for ingester in replicas.cluster.ingesters { ingester.set { $0.fails = true } }
        await #expect(throws: PushError.self) {
            try await replicas.push(
                HAReplicas.scrape(by: "a", at: start + 15_000),
                at: start + 15_000
            )
        }
        try await replicas.push(HAReplicas.scrape(by: "b", at: start + 15_100), at: start + 15_100)
        for ingester in replicas.cluster.ingesters { ingester.set { $0.fails = false } }
        try await replicas.push(HAReplicas.scrape(by: "b", at: start + 46_000), at: start + 46_000)
        #expect(await replicas.samples().map(\.0) == [start, start + 15_100, start + 46_000])
    }

    @Test func `an operator elects at once, and the failover buffer fills the gap`() async throws {
        let replicas = HAReplicas(distributors: 2)
        try await replicas.push(HAReplicas.scrape(by: "a", at: start), at: start)
        try await replicas.tend(at: start + 1, polling: true)
        try await replicas.push(
            HAReplicas.scrape(by: "b", at: start + 3000),
            at: start + 3000,
            through: 1
        )
        let now = start + 4000
        #expect(
            try await !replicas.distributors[0].elect(
                "b",
                of: .init(tenant: .anonymous, cluster: "x"),
                at: now
            )
        )
        #expect(try await replicas.distributors[0].elect("b", of: cluster, at: now))
        #expect(try await replicas.distributors[0].elect("b", of: cluster, at: now))
        #expect(
            try await replicas.push(HAReplicas.scrape(by: "a", at: now), at: now).isDeduplicated
        )
        // The other distributor learns of the election, and replays its buffer.
        try await replicas.tend(at: start + 5000, polling: true)
        #expect(await replicas.samples().map(\.0) == [start, start + 3000])
        #expect(
            replicas.metrics.count("engram_distributor_ha_elections_total", "reason=manual") == 1
        )
    }

    @Test(arguments: [false, true])
    func `elections continue after the store was restored`(byHand: Bool) async throws {
        let replicas = HAReplicas(distributors: 2)
        func push(_ replica: String, _ time: Int64) async throws {
            let now = start + time
            try await replicas.push(HAReplicas.scrape(by: replica, at: now), at: now)
        }
        try await push("a", 0)
        let copy = replicas.store.copy
        try await replicas.tend(at: start + 1, polling: true)
        for time in [46_000, 93_000, 140_000] as [Int64] {
            try await push(time == 93_000 ? "a" : "b", time)
            try await replicas.tend(at: start + time + 1, polling: true)
        }
        #expect(replicas.distributors.map { $0.haClusters.first?.replica } == ["b", "b"])

        // The restored row elects `a`, and is older than the row that the distributors know.
        replicas.store.restore(copy)
        try await replicas.tend(at: start + 141_000, polling: true)
        if byHand {
            #expect(
                try await replicas.distributors[1].elect("a", of: cluster, at: start + 142_000)
            )
            try await replicas.tend(at: start + 143_000, polling: true)
        } else {
            try await push("b", 155_000)
        }
        // b falls silent.
        try await push("a", 200_000)
        try await push("a", 215_000)
        let times = await replicas.samples().map { $0.0 - start }
        let between: [Int64] = byHand ? [] : [155_000]
        #expect(times == [0, 46_000, 93_000, 140_000] + between + [200_000, 215_000])
        try await replicas.tend(at: start + 260_000, polling: true)
        try await push("b", 261_000)
        #expect(try await replicas.distributors[1].elect("b", of: cluster, at: start + 262_000))
    }

    @Test func `nothing is deduplicated if cluster and replica label are the same`() {
        var limits = TenantLimits()
        limits.acceptHASamples = true
        #expect(limits.highAvailability != nil)
        limits.haClusterLabel = limits.haReplicaLabel
        #expect(limits.highAvailability == nil)
        #expect(TenantLimits().highAvailability == nil)
    }

    /// Both replicas send a scrape every 15 s, the second one 4 s later.
    ///
    /// The first one stops after some time.
    ///
    /// - Returns: The time of the last scrape of the first replica.
    private func run(
        _ replicas: HAReplicas,
        seconds: Int64,
        until end: Int64,
        through: (_ second: Int64, _ replica: String) -> Int
    ) async throws -> Int64 {
        var last: Int64 = 0
        for second in 0..<seconds {
            let now = start + second * 1000
            try await replicas.tend(at: now, polling: second % 5 == 0)
            if second % 15 == 0, second < end {
                last = now
                try await replicas.push(
                    HAReplicas.scrape(by: "a", at: now),
                    at: now,
                    through: through(second, "a")
                )
            }
            if second % 15 == 4 {
                try await replicas.push(
                    HAReplicas.scrape(by: "b", at: now),
                    at: now,
                    through: through(second, "b")
                )
            }
        }
        return last
    }

    private func expectNoGap(_ replicas: HAReplicas, lastOfFirst last: Int64) async throws {
        for series in 0..<3 {
            let samples = await replicas.samples(series: series)
            for (one, next) in zip(samples, samples.dropFirst()) {
                // At the failover, the interval equals the offset between the two replicas' scrapes.
                let isHandover = one.0 == last
                #expect(next.0 - one.0 == (isHandover ? 4000 : 15_000))
            }
            let first = HAReplicas.value(of: "a", series: series)
            #expect(samples.allSatisfy { ($0.1 == first) == ($0.0 <= last) })
            #expect(samples.count > 15)
        }
    }
}
