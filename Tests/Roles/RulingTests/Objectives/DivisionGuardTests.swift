import JSONCoding
import MetricsModel
import TestSupport
import Testing

/// In the queries of these tests, `G` is the rate of good events, `T` that of all events, and `S` the share of good ones.
@Suite struct DivisionGuardTests {
    private enum State: CaseIterable { case healthy, failing, idle, missing }

    private static let ratios = [
        "1 - S", "1 - (S)", "clamp_min(1 - S, 0)", "1 - clamp_max(S, 1)", "1 - avg(S)",
        "max(1 - S)",
        "(100 - 100 * (S)) / 100", "-(S) + 1", "vector(1) - S",
        "(1 - S) > 0 unless on() maintenance",
    ]
    private static let shares: [(query: String, countsMissing: Bool)] = [
        ("G / clamp_min(T, 1)", false), ("G / (T + 0.001)", false), ("G / (0.001 + T)", false),
        ("G / (T > 0 or vector(1))", false), ("G / (T != 0 or vector(1))", false),
        ("G / (T + (T == bool 0))", false), ("G / (T > 0 or T * 0 + 1)", false),
        ("G / (sum(rate(requests[{{.window}}]) > 0) or vector(1))", false),
        ("(G or vector(0)) / (T or vector(0))", false),
        ("(G or vector(0)) / (T or vector(1))", true),
        ("(G or vector(0)) / (T > 0 or vector(1))", true),
        ("(G or vector(0)) / (sum(rate(requests[{{.window}}]) > 0) or vector(1))", true),
        ("(G or vector(0)) / clamp_min(T or vector(0), 1)", true),
    ]

    /// The counters of a pod that spends five minutes in each state, with less than one request per second.
    private func counters(_ states: [State], pod: String = "a") -> [ObjectiveBench.Series] {
        [("200", State.healthy), ("500", .failing)].map { code, counted in
            var (samples, sum) = (SampleColumns(), 1000.0)
            for minute in 0..<5 * states.count where states[minute / 5] != .missing {
                if states[minute / 5] == counted { sum += 6 }
                samples.append(timestamp: ObjectiveBench.time(minute + 1), value: sum, start: 0)
            }
            return (["__name__": "requests", "code": code, "pod": pod], samples)
        }
    }

    private func counts(
        _ ratio: String,
        by: String = "",
        _ series: [ObjectiveBench.Series]
    ) async throws -> [[Double?]] {
        let query = ratio.replacing(
            "G",
            with: "sum by (\(by)) (rate(requests{code=\"200\"}[{{.window}}]))"
        )
        .replacing("T", with: "sum by (\(by)) (rate(requests[{{.window}}]))")
        return try await ObjectiveBench("error_ratio: '\(query)', period: 2h", series).rows(at: 120)
            .map(\.counts)
    }

    @Test(arguments: ratios.indices)
    func `idle times do not count, and a missing target counts if both defaults say so`(
        index: Int
    ) async throws {
        var random = SeededGenerator(seed: UInt64(index))
        for share in Self.shares {
            let states =
                State.allCases
                + (0..<20).map { _ in State.allCases[.random(in: 0..<4, using: &random)] }
            let bad = states.count { $0 == .failing || $0 == .missing && share.countsMissing }
            let all = bad + states.count { $0 == .healthy }
            let ratio = Self.ratios[index].replacing("S", with: share.query)
            #expect(
                try await counts(ratio, counters(states)) == [[Double(all), Double(bad), 0]],
                "\(ratio)"
            )
        }
    }

    @Test(arguments: [
        "1 - avg(G / clamp_min(T, 1))", "avg(1 - (G or vector(0)) / (T > 0 or vector(1)))",
    ])
    func `an idle pod does not hide the failures of another one`(ratio: String) async throws {
        let series =
            counters([.healthy, .failing] + Array(repeating: .healthy, count: 22))
            + counters(Array(repeating: .idle, count: 24), pod: "b")
        #expect(try await counts(ratio, by: "pod", series) == [[24, 1, 0]])
    }

    @Test(arguments: [
        "1 - (G + 1) / (T + 1)", "1 - clamp_min(G, 1) / clamp_min(T, 1)",
        "1 - (G > 0 or vector(1)) / (T > 0 or vector(1))", "(T - G) / clamp_min(T, 1)",
    ])
    func `guards that make idle times good stay in force`(ratio: String) async throws {
        #expect(try await counts(ratio, counters([.healthy, .idle, .healthy])) == [[3, 0, 0]])
    }
}
