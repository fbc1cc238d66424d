import ClusterInterface
import Foundation
import MetricsModel
import ProcessSupport
import RemoteWrite
import RuleScripts
import Ruling
import TestSupport
import Testing

extension IntegrationTests.RuleTests {
    /// Prometheus runs the rules in real time, and Engram then evaluates them at the timestamps that Prometheus chose.
    @Test(.enabled(if: PrometheusProcess.isInstalled, "prometheus is not installed"))
    func `random rules over random series give the results of Prometheus, also across edits`()
        async throws
    {
        let first = ProcessInfo.processInfo.environment["RULES_SEED"].flatMap { UInt64($0) } ?? 1
        let prometheus = try PrometheusProcess(targets: [], acceptsWrites: true)
        try prometheus.start()
        let start = Moment.now
        let cases = (first..<first + 8).map {
            RandomRules(seed: $0, versionCount: 4, time: start..<start + 60_000)
        }
        var request = WriteRequestEncoder()
        for (labels, samples) in cases.flatMap(\.series) where !samples.isEmpty {
            request.add(
                labels,
                zip(samples.timestamps, samples.values).map { Sample(timestamp: $0, value: $1) }
            )
        }
        // Write all samples in advance; Prometheus accepts samples with future timestamps.
        #expect(
            try HTTPConnection.send(
                .push(request.compressed(), path: "/api/v1/write"),
                port: prometheus.port
            ).status == 204
        )
        let hasOpenRanges = try !prometheus.queries.get("/api/v1/status/buildinfo").text.contains(
            #""version":"2."#
        )
        for version in 0..<4 {
            let groups = cases.map { $0.yaml(version: version, hasOpenRanges: false) }
            prometheus.rules = ["groups: [\(groups.joined(separator: ",\n"))]"]
            try prometheus.reload()
            try eventually(
                within: 60,
                "evaluations of version \(version): \(prometheus.log)",
                every: 0.3
            ) {
                try cases.allSatisfy {
                    try Self.evaluations(of: $0, in: prometheus).count { $0.version == version }
                        > 12
                }
            }
        }
        var alertCount = 0
        for rules in cases {
            // A reload may interrupt an evaluation in Prometheus. From then on, its results are not comparable with
            // Engram's.
            let complete = Set(
                try Self.points(of: rules.name + "_alerts", in: prometheus).map(\.time)
            )
            // After a late tick, Prometheus may evaluate a time again, and its rules then read their own results.
            let repeated = try Self.points(of: rules.name + "_twice", in: prometheus).first?.time
            let evaluations = Array(
                try Self.evaluations(of: rules, in: prometheus).prefix {
                    complete.contains($0.time) && $0.time != repeated
                }
            )
            guard let end = evaluations.last?.time else { continue }
            let tenant = MemoryTenant(rules.series)
            try await Self.evaluate(
                rules,
                at: evaluations,
                in: tenant,
                widensRanges: !hasOpenRanges
            )
            let ours = Self.samples(in: tenant, from: start)
            let theirs = try Self.samples(of: rules, in: prometheus, from: start, to: end)
            alertCount += ours.count { $0.contains("firing") }
            let isEqual = ours == theirs
            #expect(
                isEqual,
                """
                \(ours.subtracting(theirs).sorted().prefix(4)), not \(theirs.subtracting(ours).sorted().prefix(4)), \
                of \(rules.versions) from \(Dictionary(evaluations.map { ($1, $0 - start) }, uniquingKeysWith: min))
                """
            )
        }
        #expect(alertCount > 100)
        try prometheus.stop()
    }

    private static func evaluations(
        of rules: RandomRules,
        in prometheus: PrometheusProcess
    ) throws -> [(time: Int64, version: Int)] {
        try points(of: rules.name + "_version", in: prometheus).map { ($0.time, Int($0.text) ?? 0) }
    }

    private static func points(
        of metric: String,
        in prometheus: PrometheusProcess
    ) throws -> [(time: Int64, text: String)] {
        let points = try prometheus.queries.instant("\(metric)[1h]", at: Moment.now).first?.values
        return (points ?? []).map { ($0.timestamp, $0.text) }
    }

    private static func evaluate(
        _ rules: RandomRules,
        at evaluations: [(time: Int64, version: Int)],
        in tenant: MemoryTenant,
        widensRanges: Bool
    ) async throws {
        let evaluator = GroupEvaluator(
            evaluator: tenant,
            writer: tenant,
            settings: RulingSettings()
        ) { 0 }
        let groups = try rules.versions.indices.map {
            try RuleGroupDocument(yaml: rules.yaml(version: $0, hasOpenRanges: widensRanges)).group
        }
        var state = GroupState()
        for (time, version) in evaluations {
            // Simulate a tenant whose clients have sent samples right up to each evaluation time.
            var options = EvaluationOptions()
            options.newestSent = time
            state.adapt(to: groups[version])
            _ = try await evaluator.evaluate(
                groups[version],
                of: .anonymous,
                &state,
                at: time,
                options: options
            )
        }
    }

    /// All samples but staleness markers, each as a text.
    private static func samples(in tenant: MemoryTenant, from start: Int64) -> Set<String> {
        let results = tenant.contents.filter { !$0.labels.name.hasSuffix("_in") }
        return Set(
            results.flatMap { series in
                zip(series.samples.timestamps, series.samples.values).filter {
                    !StaleMarker.isMarker($1)
                }
                .map { text(series.labels, $0 - start, $1) }
            }
        )
    }

    private static func samples(
        of rules: RandomRules,
        in prometheus: PrometheusProcess,
        from start: Int64,
        to end: Int64
    ) throws -> Set<String> {
        let selectors = [
            #"{__name__=~"\#(rules.name)_[^i].*"}[1h]"#, #"{alertname=~"\#(rules.name)_.+"}[1h]"#,
        ]
        return Set(
            try selectors.flatMap { try prometheus.queries.instant($0, at: end) }.flatMap {
                series in
                let labels = Labels(series.metric.map { ($0.key, $0.value) })
                return (series.values ?? []).map {
                    text(labels, $0.timestamp - start, Double($0.text) ?? .nan)
                }
            }
        )
    }

    /// Formats a sample with its time first, so that sorting the texts sorts the samples by time.
    private static func text(_ labels: Labels, _ time: Int64, _ value: Double) -> String {
        String(format: "%6ld ms: ", time) + "\(labels) \(value)"
    }
}
