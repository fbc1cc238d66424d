import Foundation
import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension EnduranceTests {
    /// Rules and dashboards of one tenant, each with more work than the machine can do.
    @Suite(.timeLimit(.minutes(3))) struct RuleShareTests {}
}

extension EnduranceTests.RuleShareTests {
    private static let seriesCount = 1000
    private static let hour: Int64 = 3_600_000

    /// A server with an hour of samples, whose rules are read from the folder.
    private static func server(_ folder: ScratchFolder) throws -> EngramProcess {
        let engram = try EngramProcess.single([
            "--rules-directory", folder.path, "--querier-max-concurrent", "2",
        ])
        let times = Array(stride(from: Moment.now - hour, through: Moment.now, by: 15_000))
        for first in stride(from: 0, to: seriesCount, by: 100) {
            var request = WriteRequestEncoder()
            for number in first..<first + 100 {
                request.add(
                    ["__name__": "load", "number": "\(number)"],
                    times.enumerated().map {
                        Sample(timestamp: $1, value: Double($0 * (number + 1)))
                    }
                )
            }
            let answer = try engram.send(.push(request))
            #expect(answer.status == 204, "\(answer.text)")
        }
        return engram
    }

    private static func groups(_ count: Int, interval: String, _ expression: String) -> String {
        let groups = (0..<count).map {
            """
            - name: g\($0)
              interval: \(interval)
              rules: [{record: "recorded:\($0)", expr: "\(expression)"}]
            """
        }
        return (["groups:"] + groups).joined(separator: "\n")
    }

    /// The parameters of a panel that shows the last hour.
    private static func panel(_ query: String) -> [(String, String)] {
        let now = Moment.now / 1000
        return [
            ("query", query), ("start", "\(now - 3600)"), ("end", "\(now)"), ("step", "60"),
            ("nocache", "1"),
        ]
    }

    @Test func `dashboards do not delay rules by an interval`() throws {
        let folder = try ScratchFolder("rules")
        let engram = try Self.server(folder)
        let port = engram.port
        let stop = StopFlag()
        // There are more panels than the limit on concurrent queries.
        let panels = (0..<6).map { _ in
            Background {
                var count = 0
                while !stop.isSet {
                    let answer = try HTTPConnection.send(
                        .get(
                            "/prometheus/api/v1/query_range",
                            Self.panel("sum by (number) (rate(load[10m]))")
                        ),
                        port: port,
                        timeout: 150
                    )
                    if answer.status == 200 { count += 1 }
                }
                return count
            }
        }
        try folder.write(
            Self.groups(4, interval: "10s", "sum(rate(load{number=~'1.*'}[5m]))"),
            to: "a.yml"
        )
        try eventually(within: 120, "evaluations: \(engram.log)", every: 0.3) {
            try engram.metric("engram_rules_evaluations_total") >= 8
        }
        stop.set()
        #expect(try engram.metric("engram_rules_evaluations_made_up_total") == 0)
        #expect(try engram.metric("engram_rules_evaluations_missed_total") == 0)
        #expect(try panels.map { try $0.join() }.reduce(0, +) > 0)
    }

    @Test func `rules that are always late do not hold up dashboards`() throws {
        let folder = try ScratchFolder("rules")
        let engram = try Self.server(folder)
        try folder.write(
            Self.groups(20, interval: "1s", "sum(rate(load[1h])) + sum(rate(load[50m]))"),
            to: "a.yml"
        )
        try eventually(within: 120, "late rules: \(engram.log)", every: 0.3) {
            try engram.metric("engram_rules_evaluations_made_up_total") > 10
        }
        let before = try engram.metric("engram_rules_evaluations_total")
        for _ in 0..<20 {
            let answer = try engram.send(
                .get("/prometheus/api/v1/query_range", Self.panel("load{number='7'}"))
            )
            #expect(answer.status == 200)
        }
        let evaluated = try engram.metric("engram_rules_evaluations_total") - before
        // If each of the 20 queries had waited for a rule to finish, there would be at least 20 evaluations.
        #expect(evaluated < 20, "\(evaluated)")
    }
}
