import Foundation
import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

/// The results of rules on a server: their alerts, and the series that they have written.
private struct RuleResults: Equatable, CustomStringConvertible {
    private struct Answer: Decodable {
        struct Content: Decodable { var alerts: [Alert] }
        struct Alert: Decodable {
            var labels: [String: String]
            var annotations: [String: String]
            var state: String
            var value: String
        }
        var data: Content
    }

    var alerts: [String]
    var series: [String]

    init(_ client: QueryClient) throws {
        let answer = try client.get("/api/v1/alerts")
        alerts = try JSONDecoder().decode(Answer.self, from: Data(answer.body)).data.alerts.map {
            "\($0.state) \(Self.text($0.labels)) \(Self.text($0.annotations)) \(Self.rounded($0.value))"
        }.sorted()
        series = try client.instant("{__name__=~\"job:.+|ALERTS\"}", at: Moment.now).map {
            Self.text($0.metric) + " " + Self.rounded($0.value?.text ?? "")
        }
    }

    var description: String { (alerts + series).joined(separator: "\n") }

    private static func text(_ labels: [String: String]) -> String {
        labels.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }.joined(separator: ",")
    }

    /// Versions of Prometheus differ in the last digits of sums.
    private static func rounded(_ value: String) -> String {
        Double(value).map { String(format: "%.10g", $0) } ?? value
    }
}

extension IntegrationTests.RuleTests {
    /// - Parameter time: The end of the data, in seconds. The rules pin their rates to this time with `@`, so the rates
    ///   do not depend on the evaluation time.
    private static func rules(at time: Int64) -> String {
        #"""
        groups:
        - name: recordings
          interval: 1s
          rules:
          - record: job:requests:rate5m
            expr: sum by (job, code) (rate(requests_total[5m] @ \#(time)))
            labels: {tier: gold}
          - record: job:errors:ratio
            expr: sum by (job) (job:requests:rate5m{code=~"5.."}) / sum by (job) (job:requests:rate5m)
          - record: job:latency:p90
            expr: histogram_quantile(0.9, sum by (job, le) (rate(latency_bucket[5m] @ \#(time))))
          - record: job:down:count
            expr: count by (job) (up{job="node"} == 0)
        - name: alerts
          interval: 1s
          rules:
          - alert: InstanceDown
            expr: up{job="node"} == 0
            for: 2s
            labels: {severity: '{{ if eq $labels.instance "a:1" }}page{{ else }}info{{ end }}'}
            annotations:
              summary: '{{ $labels.instance }} of {{ $labels.job }} is down: {{ $value }}'
              healthy: '{{ range query "up{job=\"node\"} == 1" | sortByLabel "instance" }}{{ .Labels.instance }} {{ end }}'
          - alert: Errors
            expr: job:errors:ratio > 0.1
            annotations: {ratio: '{{ $value | humanizePercentage }}'}
          - alert: Waits
            expr: job:errors:ratio > 0.1
            for: 1h
          - alert: Stays
            expr: job:down:count > 1
            keep_firing_for: 1h
        """#
    }

    /// - Parameter down: The instances that do not answer.
    private static func data(until end: Int64, down: Set<String>) -> [UInt8] {
        var request = WriteRequestEncoder()
        let times = stride(from: end - 600_000, through: end, by: 15_000).enumerated()
        func add(_ labels: Labels, slope: Double) {
            request.add(
                labels,
                times.map { Sample(timestamp: $1, value: Double($0) * slope) }
            )
        }
        for (code, slope) in [("200", 70.0), ("404", 1.0), ("500", 13.0), ("503", 7.0)] {
            add(["__name__": "requests_total", "job": "api", "code": code], slope: slope)
        }
        for (bound, slope) in [("0.1", 40.0), ("0.5", 80.0), ("1", 88.0), ("+Inf", 91.0)] {
            add(["__name__": "latency_bucket", "job": "api", "le": bound], slope: slope)
        }
        for instance in ["a:1", "a:2", "a:3"] {
            request.add(
                ["__name__": "up", "job": "node", "instance": instance],
                timestamp: end,
                value: down.contains(instance) ? 0 : 1
            )
        }
        return request.compressed()
    }

    @Test(.enabled(if: PrometheusProcess.isInstalled, "prometheus is not installed"))
    func `recordings and alerts are those of Prometheus with the same data`() throws {
        // No sample is at the border of a range, which only some versions of Prometheus include.
        let end = Moment.now / 1000 * 1000 - 500
        let rules = Self.rules(at: end / 1000)
        let folder = try ScratchFolder("rules")
        try folder.write(rules, to: "a.yml")
        let prometheus = try PrometheusProcess(targets: [], rules: [rules], acceptsWrites: true)
        try prometheus.start()
        let engram = try EngramProcess.single(["--rules-directory", folder.path])
        func write(_ body: [UInt8]) throws {
            for (port, path) in [(prometheus.port, "/api/v1/write"), (engram.port, "/api/v1/push")]
            {
                let answer = try HTTPConnection.send(.push(body, path: path), port: port)
                #expect(answer.status == 204, "\(answer.text)")
            }
        }
        func compare(_ stage: String, _ isComplete: (RuleResults) -> Bool) throws {
            var results: [RuleResults] = []
            do {
                try eventually(within: 60, "agreement", every: 0.3) {
                    results = [
                        try RuleResults(prometheus.queries), try RuleResults(engram.queries()),
                    ]
                    return results[0] == results[1] && isComplete(results[0])
                }
            } catch {
                Issue.record("\(stage): \(results.map(\.description).joined(separator: "\n\n"))")
            }
        }
        try write(Self.data(until: end, down: ["a:1", "a:2"]))
        try compare("two instances are down") { results in
            results.alerts.count == 5 && results.alerts.count { $0.hasPrefix("firing") } == 4
                && results.series.count == 12
        }
        var request = WriteRequestEncoder()
        for (instance, value) in [("a:1", 1.0), ("a:2", 0), ("a:3", 1)] {
            let labels: Labels = ["__name__": "up", "job": "node", "instance": instance]
            request.add(labels, timestamp: Moment.now, value: value)
        }
        try write(request.compressed())
        try compare("one is back") { results in
            results.alerts.count { $0.contains("alertname=InstanceDown") } == 1
                && results.alerts.contains { $0.contains("alertname=Stays") }
        }
        #expect(try engram.stop() == 0)
        try prometheus.stop()
    }
}
