import Foundation
import MetricsModel
import ProcessSupport
import RemoteWrite
import TestSupport
import Testing

extension IntegrationTests {
    /// Limits of single tenants in a file that changes while the process runs.
    @Suite struct LimitsTests {}
}

extension IntegrationTests.LimitsTests {
    private static let day: Int64 = 86_400_000
    private static let failed = "engram_overrides_reload_failed"
    private static let succeeded = "engram_overrides_last_reload_success_timestamp_seconds"

    /// `engram` with an overrides file that is read ten times a second.
    private struct Node {
        let folder: ScratchFolder
        let engram: EngramProcess

        init(_ text: String) throws {
            folder = try ScratchFolder("limits")
            try folder.write(text, to: "overrides.yaml")
            engram = try EngramProcess.single([
                "--auth-mode", "header", "--limits-overrides-file", folder.file("overrides.yaml"),
                "--limits-overrides-reload-interval", "100ms",
            ])
        }

        func change(_ text: String) throws { try folder.write(text, to: "overrides.yaml") }

        func status(of query: String, tenant: String) throws -> Int {
            try engram.queries(tenant: tenant).get("/api/v1/query", [("query", query)]).status
        }
    }

    @Test func `a changed overrides file is soon in force, and an invalid one is ignored`()
        throws
    {
        let feature = "promqlFeatures: [promql-experimental-functions]"
        let node = try Node("overrides:\n  team-a:\n    \(feature)\n")
        let engram = node.engram
        let query = "mad_over_time(up[5m])"
        #expect(try node.status(of: query, tenant: "team-a") == 200)
        #expect(try node.status(of: query, tenant: "team-b") == 400)
        #expect(try node.status(of: query, tenant: "team-a|team-b") == 400)
        #expect(try engram.metric(Self.failed) == 0)
        let started = try engram.metric(Self.succeeded)
        #expect(abs(started - Double(Moment.now) / 1000) < 120)

        try node.change("overrides:\n  team-b:\n    \(feature)\n    max_exemplars: 100000\n")
        try eventually(within: 60, "new limits") {
            try node.status(of: query, tenant: "team-b") == 200
        }
        #expect(try node.status(of: query, tenant: "team-a") == 400)
        let shown = try engram.send(.get("/runtime_config")).text
        #expect(
            shown == """
                overrides:
                  team-b:
                    maxExemplars: 100000
                    promqlFeatures: promql-experimental-functions

                """
        )
        let different = try engram.send(.get("/runtime_config?mode=diff")).text
        #expect(different.contains("promqlFeatures") && !different.contains("maxExemplars"))
        let own = try engram.send(.get("/api/v1/user-overrides").tenant("team-b")).text
        #expect(
            own == #"{"max_exemplars":100000,"promql_features":["promql-experimental-functions"]}"#
        )
        let all = try engram.send(.get("/api/v1/user_limits").tenant("team-a")).text
        #expect(all.contains(#""out_of_order_time_window":"24h""#), "\(all)")
        #expect(all.contains(#""promql_features":[]"#), "\(all)")

        try node.change("overrides:\n  team-b:\n    lateWindow: long\n")
        try eventually(within: 60, "refusal") { engram.log.contains("overrides.team-b.lateWindow") }
        #expect(try engram.metric(Self.failed) == 1)
        #expect(try node.status(of: query, tenant: "team-b") == 200)
        #expect(try engram.send(.get("/runtime_config")).text == shown)

        try node.change("overrides: {}\n")
        try eventually(within: 60, "reload") { try engram.metric(Self.failed) == 0 }
        #expect(try node.status(of: query, tenant: "team-b") == 400)
        #expect(try engram.send(.get("/runtime_config")).text == "overrides: {}\n")
        #expect(try engram.stop() == 0)
    }

    @Test(arguments: [Executable.engram, .distributor, .ingester, .querier])
    func `an invalid overrides file is named at start, and the process exits with 78`(
        executable: Executable
    ) throws {
        let folder = try ScratchFolder("limits")
        try folder.write("overrides:\n  team-a:\n    late_window: 11y\n", to: "overrides.yaml")
        let program = try RunningProgram(
            command: [
                try executable.path, "--limits-overrides-file", folder.file("overrides.yaml"),
            ]
                + (executable == .engram
                    ? [] : ["--store-url", try LoopbackPort.absentDatabase()]),
            environment: [:],
            log: folder.file("log")
        )
        #expect(try program.exitStatus() == 78)
        let log = folder.tail(of: "log")
        for part in ["overrides.team-a.late_window", "11y", "overrides.yaml, line 3", "3650d"] {
            #expect(log.contains(part), "\(log)")
        }
    }

    /// Returns the path of an example configuration file for Cortex.
    static func cortexFile(_ name: String) -> String {
        Checkout.file("Tests/Process/SettingsTests/Cortex/\(name)").path
    }

    @Test func `a runtime file of Cortex runs unchanged, and a mistake holds up only its tenant`()
        throws
    {
        let text = try String(contentsOfFile: Self.cortexFile("runtime.yaml"), encoding: .utf8)
        let node = try Node(text)
        let engram = node.engram
        #expect(engram.log.contains("for that, write `block_writes: true`"), "\(engram.log)")
        #expect(try engram.metric(Self.failed) == 0)
        let now = Moment.now
        #expect(try push(now, value: 1, to: engram, tenant: "games").status == 204)

        let changed = text.replacing("max_exemplars: -1", with: "max_exemplars: few")
            .replacing("ingestion_burst_size: 0", with: "block_writes: true")
        try node.change(changed)
        try eventually(within: 60, "a blocked tenant") {
            try push(now, value: 1, to: engram, tenant: "games").status == 403
        }
        // A reload first applies the limits, then sets the metric, and logs last. Once the log has the error, the
        // metric is therefore up to date.
        try eventually(within: 60, "the mistake in the log") {
            engram.log.contains("overrides.batch.max_exemplars")
        }
        #expect(try engram.metric(Self.failed) == 1)
        let batch = try engram.send(.get("/api/v1/user-overrides").tenant("batch")).text
        #expect(batch.contains(#""max_exemplars":0"#), "\(batch)")
        #expect(try engram.stop() == 0)
    }

    @Test func `a tenant with a large out-of-order window can backfill years`()
        throws
    {
        let node = try Node("overrides:\n  archive: {out_of_order_time_window: 3650d}\n")
        let engram = node.engram
        let now = Moment.now / 60_000 * 60_000
        // Nine years in steps of whole days, from the newest sample to the oldest.
        let times = stride(from: 0, through: 3285, by: 365).map { now - Int64($0) * Self.day }
        for tenant in ["archive", "plain"] {
            let first = try push(times[0], value: 0, to: engram, tenant: tenant)
            #expect(first.status == 204, "\(first.text)")
        }
        for (year, time) in times.enumerated().dropFirst() {
            let answer = try push(time, value: Double(year), to: engram, tenant: "archive")
            #expect(answer.status == 204, "\(answer.text)")
            let refused = try push(time, value: Double(year), to: engram, tenant: "plain")
            #expect(refused.status == 400)
            for part in [
                "timestamp \(time)", "out-of-order window of 86400s", "limits.lateWindow",
                "{__name__=\"filled\", series=\"0\"}", "sample-too-old 3",
            ] {
                #expect(refused.text.contains(part), "\(refused.text)")
            }
        }
        // Nine requests with three samples each have arrived.
        let discarded = "engram_distributor_samples_discarded_total"
        #expect(
            try engram.metric(discarded, where: "reason=\"sample-too-old\",tenant=\"plain\"") == 27
        )
        #expect(try engram.metric(discarded, where: "tenant=\"plain\"") == 27)
        #expect(try engram.metric(discarded, where: "tenant=\"archive\"") == 0)

        for stage in ["memory", "blocks", "blocks after a restart"] {
            if stage == "blocks" { try engram.flush() }
            if stage == "blocks after a restart" {
                #expect(try engram.stop() == 0)
                try engram.start()
            }
            let range = (now - 3650 * Self.day)...(now + 999)
            let stored = try engram.queries(tenant: "archive").samples("filled", range)
            #expect(stored.count == 3, "\(stage)")
            for series in stored {
                #expect(series.values?.map(\.timestamp) == times.reversed(), "\(stage)")
                let values = times.indices.reversed().map(String.init)
                #expect(series.values?.map(\.text) == values, "\(stage)")
            }
            let plain = try engram.queries(tenant: "plain").samples("filled", range)
            #expect(plain.map { $0.values?.count } == [1, 1, 1], "\(stage)")
        }
        #expect(try engram.stop() == 0)
    }

    private func push(
        _ time: Int64,
        value: Double,
        to engram: EngramProcess,
        tenant: String
    ) throws -> HTTPAnswer {
        var body = WriteRequestEncoder()
        for series in 0..<3 {
            let labels = Labels([("__name__", "filled"), ("series", String(series))])
            body.add(labels, timestamp: time, value: value)
        }
        return try engram.send(.push(body).tenant(tenant))
    }
}
