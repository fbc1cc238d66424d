import MetricsModel
import RemoteWrite
import TestSupport
import Testing

/// A tenant that stores rule groups through the API, and writes series for them.
package enum RuleTenant {
    package static let name = "team"
    /// The flags that its server needs.
    package static let arguments = ["--auth-mode", "header"]

    package static func alert(
        _ name: String,
        _ template: String,
        on expression: String = "vector(1)"
    ) -> String {
        "{alert: \(name), expr: '\(expression)', annotations: {a: '\(template)'}}"
    }

    package static func put(_ name: String, _ rules: [String], into engram: EngramProcess) throws {
        let group = "{name: \(name), interval: 1s, rules: [\(rules.joined(separator: ", "))]}"
        let request = HTTPRequest.post("/prometheus/config/v1/rules/n", Array(group.utf8))
        let answer = try engram.send(request.tenant(Self.name))
        try #require(answer.status == 202, "\(answer.text)")
    }

    package static func rules(in engram: EngramProcess) throws -> String {
        try engram.send(.get("/prometheus/api/v1/rules").tenant(Self.name)).text
    }

    /// Writes one sample for each label set in `labels`, with the metric name `m`.
    package static func write(_ labels: [[(String, String)]], to engram: EngramProcess) throws {
        var request = WriteRequestEncoder()
        for labels in labels {
            request.add(Labels([("__name__", "m")] + labels), timestamp: Moment.now, value: 1)
        }
        let answer = try engram.send(.push(request).tenant(Self.name))
        try #require(answer.status == 204, "\(answer.text)")
    }

    package static func writeMany(to engram: EngramProcess) throws {
        try write((0..<3000).map { [("n", "\($0)")] }, to: engram)
    }
}
