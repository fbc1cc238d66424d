import Foundation
import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension IntegrationTests {
    /// Checks the tables in `docs/guides/moving-from-cortex.md` that map Cortex's metrics to Engram's.
    @Suite struct CortexMetricMappingTests {}
}

extension IntegrationTests.CortexMetricMappingTests {
    private static func text(of path: String) throws -> String {
        let file = Checkout.file(path)
        return try String(contentsOf: file, encoding: .utf8)
    }

    /// The cells of the tables below "Watch it", row by row.
    private static func rows() throws -> [[Substring]] {
        let page = try text(of: "docs/guides/moving-from-cortex.md")
        let section = try #require(
            page.split(separator: "\n## ").first { $0.hasPrefix("Watch it") }
        )
        return section.split(separator: "\n").filter { $0.hasPrefix("| ") }
            .map { $0.split(separator: " | ") }
    }

    /// A selector as the table has it, such as `up{job="a"}`.
    private struct Selector: Hashable {
        let text: String

        /// A query that finds the metric if it has all labels of the selector, with any values.
        ///
        /// The values are ignored because some of them may appear only when something is broken.
        var query: String { text.replacing(/=~?"[^"]*"/, with: "!=\"\"") }
    }

    @Test func `a server has each metric that replaces one of Cortex`() throws {
        let wanted = try Self.rows().flatMap { row in
            row.dropFirst().prefix(1).flatMap { $0.matches(of: /`((?:engram|process)_[^`]+)`/) }
                .map { Selector(text: String($0.output.1)) }
        }
        #expect(wanted.count > 30)
        let (folder, rules) = (try ScratchFolder("moving"), try ScratchFolder("rules"))
        try folder.write("overrides: {}", to: "overrides.yaml")
        try rules.write("groups: [{name: g, rules: [{record: r, expr: vector(1)}]}]", to: "r.yml")
        let engram = try EngramProcess(
            .engram,
            [
                "--telemetry-self-monitoring-interval", "1s", "--limits-ingestion-rate", "100",
                "--limits-max-global-series", "100000", "--limits-accept-ha-samples", "true",
                "--limits-overrides-file", folder.file("overrides.yaml"), "--rules-directory",
                rules.path, "--rules-alertmanagers", "http://127.0.0.1:\(try LoopbackPort.free())",
            ]
        )
        try engram.start()
        let queries = engram.queries()
        var missing = Set(wanted)
        try eventually(within: 60, "no series of \(missing.map(\.text).sorted())", every: 0.5) {
            // Cause two kinds of discarded samples: one of the two HA replicas is not elected, and the second series of
            // each request has no metric name.
            for replica in ["a", "b"] {
                var body = WriteRequestEncoder()
                for name in ["__name__", "nameless"] {
                    body.add(
                        Labels([(name, "up"), ("__replica__", replica), ("cluster", "c")]),
                        timestamp: Moment.now,
                        value: 1
                    )
                }
                _ = try engram.send(.push(body))
            }
            missing = try missing.filter { try queries.instant($0.query, at: Moment.now).isEmpty }
            return missing.isEmpty
        }
        #expect(try engram.stop() == 0)
    }

    @Test func `each metric in the alerts for Cortex and Mimir has a row`() throws {
        let rows = try Self.rows().compactMap(\.first).flatMap {
            $0.matches(of: /`([a-z_…]+)/).map(\.output.1)
        }
        for name in CortexMetrics.inAlerts {
            #expect(rows.contains { Self.isMeant(name, by: $0) }, "\(name)")
        }
    }

    /// Whether `name` matches the abbreviated name `short`, in which an ellipsis stands for any text.
    private static func isMeant(_ name: Substring, by short: Substring) -> Bool {
        let parts = short.split(separator: "…", omittingEmptySubsequences: false)
        guard parts.count > 1 else { return name == short }
        return name.hasPrefix(parts[0]) && name.hasSuffix(parts[parts.count - 1])
            && parts.allSatisfy { $0.isEmpty || name.contains($0) }
    }

    @Test func `the rules have each alert of the table`() throws {
        let rules = try ["engram", "tenants"].map { try Self.text(of: "deploy/alerts/\($0).yml") }
            .joined()
        let alerts = try Self.rows().flatMap { row in
            row.dropFirst(2).flatMap { $0.matches(of: /`(Engram\w+)`/) }.map(\.output.1)
        }
        #expect(alerts.count > 20)
        for alert in alerts { #expect(rules.contains("alert: \(alert)\n"), "\(alert)") }
    }
}
