import Foundation
import Glibc
import ProcessSupport
import TestSupport
import Testing

extension IntegrationTests {
    @Suite struct DemoTests {}
}

/// `engram demo`.
extension IntegrationTests.DemoTests {
    @Test func `the demo has a past and an incident that goes on, and leaves nothing behind`()
        throws
    {
        let (folder, temporary) = (try ScratchFolder("demo"), try ScratchFolder("temporary"))
        let port = try LoopbackPort.free()
        let demo = try RunningProgram(
            command: [
                try Executable.engram.path, "demo", "--past", "5h", "--http-listen",
                "127.0.0.1:\(port)",
            ],
            environment: [
                "TMPDIR": temporary.path, "ENGRAM_DATA_DIRECTORY": folder.file("real"),
                "ENGRAM_STORE_URL": "sqlite:" + folder.file("real.db"),
            ],
            log: folder.file("log")
        )
        try demo.waitWhileComputing(atMost: 120, for: "greeting: \(folder.tail(of: "log"))") {
            folder.tail(of: "log").contains("Open http://127.0.0.1:\(port) in a browser")
        }
        let (ready, client) = (Moment.now, QueryClient(port: port))
        func workloads(_ query: String) throws -> [String] {
            try client.instant(query, at: Moment.now).compactMap {
                $0.metric["destination_workload"] ?? $0.metric["workload"]
            }
        }
        let past = "sum by (destination_workload) (rate(istio_requests_total[5m] offset 2h)) > 0"
        #expect(try workloads(past).count == 8)
        let services = try [[], ["shop/ratings-v2"]].map {
            try CommandRun(["services", "--url", "http://127.0.0.1:\(port)"] + $0).text
        }
        #expect(
            services[0].contains("of the requests to ratings-v2 failed since"),
            "\(services[0])"
        )
        #expect(services[1].contains("-2 on node-2 has 100 % of the failures"), "\(services[1])")
        let budgets = try [["ratings-latency"], ["--csv"], ["--month", "9999-01"]].map {
            try CommandRun(["objectives", "--url", "http://127.0.0.1:\(port)"] + $0)
        }
        #expect(
            budgets.map(\.status) == [0, 0, 1]
                && budgets[2].text.contains("the month has not begun")
        )
        #expect(budgets[0].text.contains("INCIDENT FROM"), "\(budgets[0].text)")
        #expect(
            budgets[1].text.hasPrefix("namespace,name,budget,")
                && budgets[1].text.contains("\ndemo.yml,payments-availability,,"),
            "\(budgets[1].text)"
        )
        #expect(try workloads(#"{__name__=~"istio.*", mesh_id!="made-up"}"#).isEmpty)
        // The rate must be smooth, although older samples are further apart and the demo's incident begins in this
        // range.
        let hours = ready - 17_000_000...ready
        let total = #"sum(rate(istio_requests_total{destination_workload="catalog"}[5m]))"#
        let rates = try client.range(total, hours, step: 20).flatMap { $0.values ?? [] }.compactMap
        { Double($0.text) }
        #expect(
            rates.count == 851
                && zip(rates, rates.dropFirst()).allSatisfy { abs($1 / $0 - 1) < 0.1 }
        )
        let slow = #"istio_request_duration_milliseconds_bucket{destination_workload="ratings-v2"}"#
        let quantiles = try client.get(
            "/api/v1/query_range",
            [
                ("query", "histogram_quantile(0.99, sum by (le) (rate(\(slow)[5m])))"),
                ("step", "20"),
                ("start", "\(hours.lowerBound / 1000)"), ("end", "\(ready / 1000)"),
            ]
        ).text
        #expect(
            quantiles.contains("values") && !quantiles.contains("infos"),
            "\(quantiles.suffix(400))"
        )
        let failed =
            #"traces_span_metrics_duration_milliseconds_bucket{status_code="STATUS_CODE_ERROR"}"#
        #expect(try !client.exemplars(failed, ready - 1_200_000...ready).isEmpty)
        #expect(try client.metadata()["istio_requests_total"]?.first?.type == "counter")
        try checkMeshDashboard(with: client, at: ready)

        try eventually(within: 60, "firing alert", every: 0.5) {
            try workloads(#"ALERTS{alertstate="firing", cluster="made-up"}"#) == ["ratings-v2"]
        }
        try eventually(within: 60, "new sample and recording", every: 0.5) {
            try !workloads("timestamp(istio_requests_total) > \(ready / 1000)").isEmpty
                && workloads("destination:istio_requests:rate5m").count == 7
        }

        #expect(try FileManager.default.contentsOfDirectory(atPath: temporary.path).count == 1)
        demo.send(SIGHUP)
        #expect(try demo.exitStatus() == 0)
        #expect(try FileManager.default.contentsOfDirectory(atPath: temporary.path).isEmpty)
        #expect(try FileManager.default.contentsOfDirectory(atPath: folder.path) == ["log"])
        let log = folder.tail(of: "log")
        #expect(log.contains("made up") && !log.contains("Refused"), "\(log)")
    }

    /// Checks that every panel has series, and that the panel "Failures" shows the error ratio of the demo's incident.
    private func checkMeshDashboard(with client: QueryClient, at time: Int64) throws {
        struct Dashboard: Decodable {
            struct Panel: Decodable {
                struct Target: Decodable { let expr: String }

                let title: String
                let targets: [Target]
            }

            let panels: [Panel]
        }
        let file = try Data(contentsOf: Checkout.file("deploy/grafana/dashboards/mesh.json"))
        for panel in try JSONDecoder().decode(Dashboard.self, from: file).panels {
            let query = panel.targets[0].expr.replacing("$__rate_interval", with: "5m")
                .replacing(#/\$(namespace|workload)/#, with: ".*")
            let series = try client.instant(query, at: time)
            #expect(!series.isEmpty, "\(panel.title)")
            guard panel.title == "Failures" else { continue }
            let worst = series.first { $0.metric["workload"] == "ratings-v2" }
            #expect(abs((worst?.value.flatMap { Double($0.text) } ?? 0) - 0.3) < 0.05)
        }
    }

    @Test(
        arguments: [
            (["--store-url", "sqlite:/none"], 64, "does not take --store-url"),
            (["--data-directory=/none"], 64, "does not take --data-directory"),
            (["--config", "/none"], 64, "does not take --config"),
            (["--past", "1y"], 64, "--past needs a duration from 30m to 31d"),
            (["--http-listen", "x"], 78, "http.listen: \"x\" from flag"),
        ] as [([String], Int32, String)]
    )
    func `a demo that cannot start says why, and leaves no folder`(
        flags: [String],
        status: Int32,
        text: String
    ) throws {
        let temporary = try ScratchFolder("temporary")
        let end = try CommandRun(["demo"] + flags, environment: ["TMPDIR": temporary.path])
        #expect(end.status == status && end.text.contains(text), "\(end)")
        #expect(try FileManager.default.contentsOfDirectory(atPath: temporary.path).isEmpty)
    }

    @Test func `a demo whose address is in use leaves no folder`() throws {
        let (engram, temporary) = (try SharedServers.engram(), try ScratchFolder("temporary"))
        let end = try CommandRun(
            ["demo", "--http-listen", "127.0.0.1:\(engram.port)"],
            environment: ["TMPDIR": temporary.path]
        )
        #expect(end.status == 1 && end.text.contains("the address is in use"), "\(end)")
        #expect(try FileManager.default.contentsOfDirectory(atPath: temporary.path).isEmpty)
    }
}
