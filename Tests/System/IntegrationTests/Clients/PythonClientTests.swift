import Foundation
import ProcessSupport
import TestSupport
import Testing

private let python = Checkout.file(".build-tools/clients/bin/python").path

extension IntegrationTests {
    /// OpenTelemetry's SDK and InfluxData's client write to a cluster, through both of its distributors.
    @Suite(
        .enabled(
            if: FileManager.default.isExecutableFile(atPath: python),
            "the Python of `make test-clients` is not installed"
        )
    )
    struct PythonClientTests {}
}

extension IntegrationTests.PythonClientTests {
    @Test func `the SDK writes by HTTP and gRPC, and the increase of its deltas is their sum`()
        throws
    {
        for transport in ["http", "grpc"] {
            for temporality in ["cumulative", "delta"] {
                let cluster = try SharedServers.cluster()
                try run("send_otlp.py", [transport, temporality, cluster.tenant], on: cluster)
                let (queries, now) = (cluster.queriers[0].queries(), Moment.now)
                func total(_ selector: String) -> String {
                    temporality == "delta" ? "increase(\(selector)[5m])" : selector
                }
                let counter =
                    #"orders_placed_total{job="shop",instance="pod-1",payment_method="card"}"#
                for (expression, expected) in [
                    (total(counter), "10"), ("count_over_time(\(counter)[5m])", "4"),
                    (total(#"order_duration_seconds_bucket{le="2.5"}"#), "2"),
                    (total("order_duration_seconds_count"), "4"),
                    (total("order_duration_seconds_sum"), "10"),
                    ("histogram_count(\(total("order_size_bytes")))", "4"),
                    ("histogram_sum(\(total("order_size_bytes")))", "10"),
                    ("histogram_fraction(0, 2, \(total("order_size_bytes")))", "0.5"),
                    (#"target_info{job="shop",instance="pod-1",host_name="node-1"}"#, "1"),
                ] {
                    let values = try queries.instant(expression, at: now).map { $0.value?.text }
                    #expect(values == [expected], "\(transport), \(temporality): \(expression)")
                }
            }
        }
    }

    @Test func `the Influx client writes lines and points`() throws {
        let cluster = try SharedServers.cluster()
        let now = Moment.now / 1000 * 1000
        try run("send_influx.py", [cluster.tenant, String(now / 1000)], on: cluster)
        let series = try cluster.queriers[0].queries().samples(
            #"{__name__=~"cpu.*"}"#,
            now - 9999...now
        )
        let threads = [QueryAnswer.Point(timestamp: now - 1000, text: "3")]
        let usage = [
            QueryAnswer.Point(timestamp: now - 1000, text: "1.5"),
            .init(timestamp: now, text: "2.5"),
        ]
        #expect(
            series.map(\.sortKey)
                == ["threads", "usage"].flatMap { field in
                    (0...1).map { "__name__=cpu_\(field),host=node \($0)" }
                }
        )
        #expect(series.map(\.values) == [threads, threads, usage, usage])
    }

    /// Runs a script with the addresses of the distributors as its last arguments.
    private func run(
        _ script: String,
        _ arguments: [String],
        on cluster: SharedServers.Cluster
    ) throws {
        let path = Checkout.file("Tests/System/IntegrationTests/Clients/Python/\(script)").path
        let addresses = cluster.distributors.map { "127.0.0.1:\($0.port)" }
        // The clients of OTLP would send even to loopback through a proxy that the environment names.
        try Command.run(
            ["no_proxy=127.0.0.1", "timeout", "60", python, path] + arguments + addresses
        )
    }
}
