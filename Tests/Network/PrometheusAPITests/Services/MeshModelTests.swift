import Ingestion
import JSONCoding
import MeshModel
import MetricsModel
import TestSupport
import Testing
import Traffic

/// Compares Engram's traffic counts with the true counts of randomly generated service meshes.
@Suite struct MeshModelTests {
    /// A mesh with a gateway, an unknown caller, a database, and four workloads, two of which have the same name.
    private struct Scenario {
        static let served = 2...5
        static let incident =
            MeshNode.end - 60 * MeshNode.minute..<MeshNode.end - 35 * MeshNode.minute

        var plan = MeshPlan()
        var collection = MeshCollection()
        let interval: Int64
        let culprit: Int
        let isSlow: Bool
        private(set) var truth: [MeshModel.Truth] = []
        private(set) var series: [(labels: Labels, samples: SampleColumns)] = []

        init(seed: UInt64) {
            var random = SeededGenerator(seed: seed)
            interval = [15_000, 60_000, 120_000, 300_000][Int(seed % 4)]
            (culprit, isSlow) = (.random(in: 3...5, using: &random), seed % 5 == 0)
            collection.durations = MeshCollection.Durations.allCases[Int(seed % 3)]
            collection.hasReplicas = .random(using: &random)
            if Int.random(in: 0..<3, using: &random) == 0 {
                collection.droppedLabels = ["source_workload", "destination_workload"]
            }
            makePlan(&random)
            let start = MeshNode.end - 90 * MeshNode.minute
            var model = MeshModel(plan, collection, seed: seed, startingAt: start)
            series = model.run(
                through: stride(from: start + interval, through: MeshNode.end, by: Int(interval))
            ).map { ($0.labels, $0.samples) }
            truth = model.truth
        }

        private mutating func makePlan(_ random: inout SeededGenerator) {
            plan.end = MeshNode.end - interval
            plan.workloads =
                [.init("gate", in: "edge"), .init("client", in: "", proxy: .absent)]
                + ["web", "cart", "cart", "pay"].map {
                    .init($0, in: "shop", pods: .random(in: 1...3, using: &random))
                }
                + [.init("db", in: "shop", proxy: .ambient)]
            plan.workloads[4].cluster = "west"
            plan.workloads[.random(in: 3...5, using: &random)].proxy = .ambient
            plan.workloads[.random(in: 2...3, using: &random)].rollouts = [
                MeshNode.end - .random(in: 20...70, using: &random) * MeshNode.minute
            ]
            plan.routes = [
                .init(0, 2, rate: 0.6, retries: 2), .init(1, 2, rate: 0.2), .init(2, 3, rate: 0.5),
                .init(2, 4, rate: 0.5),
                .init(3, 5, rate: 0.5, .grpc), .init(5, 6, rate: 0.3, .tcp),
            ]
            plan.faults = [
                .init(of: 2, share: 0.02, .unavailable), .init(of: 3, share: 0.002, .noConnection),
                .init(of: 5, share: 0.05, .notFound),
                .init(of: 6, share: 0.003, .noConnection),
                .init(
                    of: culprit,
                    during: Self.incident,
                    share: 0.8,
                    isSlow ? .success : .error,
                    adding: isSlow ? 8000 : 0
                ),
            ]
        }

        func check(_ node: MeshNode, hours: Int64, _ place: Comment) async throws {
            let report = try await node.report(hours: hours)
            for index in Self.served {
                let (workload, truth) = (plan.workloads[index], truth[index])
                #expect(
                    report.row(workload.name, cluster: workload.cluster)?.counts == [
                        Double(truth.requests), Double(truth.failures),
                    ],
                    "\(place): \(index)"
                )
                func sum(_ name: String, _ more: String = "") async throws -> Double {
                    try await node.value(
                        of:
                            "sum(increase(engram:\(name){workload='\(workload.name)', cluster='\(workload.cluster)'\(more)}[\(hours)h]))"
                    ) ?? 0
                }
                #expect(
                    try await sum("requests", ", outcome='failure'") == Double(truth.failures),
                    place
                )
                let seconds = try await sum("request_seconds_sum")
                #expect(
                    abs(seconds - truth.seconds) < 0.02,
                    "\(place): \(index) has \(seconds) s of \(truth.seconds)"
                )
                guard collection.durations != .sumsOnly else { continue }
                #expect(
                    try await sum("request_seconds_bucket", ", le='1'")
                        == Double(truth.requests - truth.slow),
                    place
                )
            }
            #expect(
                ["connections", "failures"].map { report.row("db")?[$0]?.number } == [
                    Double(truth[6].requests), Double(truth[6].failures),
                ],
                place
            )
            #expect(report.text(of: "warnings") == "", place)
            let worst = try #require(report["incidents"]?.elements.first)
            #expect(
                report.heading.contains(" to \(plan.workloads[culprit].name) ")
                    && worst.text(of: "kind") == (isSlow ? "slow" : "failures"),
                "\(report.heading)"
            )
            guard hours == 2 else { return }
            let start = Int64(worst["start"]?.number ?? 0) * 1000
            #expect(abs(start - Self.incident.lowerBound) <= interval + 7 * MeshNode.minute, place)
        }
    }

    @Test(arguments: 1...12 as ClosedRange<UInt64>)
    func `memory, blocks and recordings give the true counts, and the incident is the headline`(
        seed: UInt64
    ) async throws {
        let (scenario, node, onlyRecordings) = (Scenario(seed: seed), MeshNode(), MeshNode())
        try await node.write(scenario.series)
        try await scenario.check(node, hours: 2, "memory")
        let web = try await node.report(hours: 2, Party(.workload, name: "web", namespace: "shop"))
        #expect(web["retried"]?.number == Double(scenario.truth[2].retried))
        #expect(web["rollouts"]?.elements.count == scenario.plan.workloads[2].rollouts.count)
        _ = await node.node.ingester.flushAll()
        try await scenario.check(node, hours: 96, "blocks")
        try await node.record(alsoIn: onlyRecordings)
        try await scenario.check(onlyRecordings, hours: 2, "recordings")
    }

    @Test(arguments: 21...26 as ClosedRange<UInt64>)
    func `objectives have the true counts, also once the series are gone`(seed: UInt64) async throws
    {
        let (scenario, node, onlyRecordings) = (Scenario(seed: seed), MeshNode(), MeshNode())
        try await node.write(scenario.series)
        for index in [2, scenario.culprit] {
            let (workload, truth) = (scenario.plan.workloads[index], scenario.truth[index])
            let latency =
                scenario.collection.durations == .sumsOnly ? [] : [(", latency: 1s", truth.slow)]
            for (more, bad) in [("", truth.failures)] + latency {
                let objective = try MeshNode.objective(
                    "workload: \(workload.cluster)/shop/\(workload.name)\(more)"
                )
                let expected = [Double(truth.requests), Double(bad)]
                #expect(try await node.events(of: objective) == expected, "\(index)\(more)")
                try await node.record([objective.indicator.recording], alsoIn: onlyRecordings)
                #expect(
                    try await onlyRecordings.events(of: objective) == expected,
                    "\(index)\(more)"
                )
            }
        }
    }

    /// The seed selects the late samples: the newest, the oldest, some in between, or all that the callers report.
    @Test(arguments: [3, 6, 9, 10, 11, 13, 14, 17] as [UInt64])
    func `recordings are corrected by samples that come late`(seed: UInt64) async throws {
        let (scenario, node, onlyRecordings) = (Scenario(seed: seed), MeshNode(), MeshNode())
        func isLate(_ labels: Labels, _ time: Int64) -> Bool {
            let age = (MeshNode.end - time) / MeshNode.minute
            return [
                age < 45, age >= 60, (60..<80).contains(age),
                labels.value(of: "reporter") == "source",
            ][Int(seed / 3 % 4)]
        }
        for late in [false, true] {
            let part = scenario.series.map { labels, samples in
                var samples = samples
                samples.removeAll { isLate(labels, $0) != late }
                return (labels, samples)
            }
            try await node.write(part.filter { !$0.1.isEmpty })
            #expect(try await node.record(alsoIn: onlyRecordings))
            _ = await node.node.ingester.flushAll()
            #expect(try await !node.record(alsoIn: onlyRecordings))
        }
        try await scenario.check(onlyRecordings, hours: 2, "recordings")
        // The recordings have no `pod` label, so they cannot be filtered for a token that must not see some pod. This
        // node has only recordings, so it returns no rows for that token.
        let restricted = try await onlyRecordings.report(visible: [
            try LabelMatcher(name: "pod", operation: .notEqual, value: "a")
        ])
        #expect(restricted["rows"] == nil)
    }
}
