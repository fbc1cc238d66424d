import AccessControl
import ClusterInterface
import ConfigurationText
import Distribution
import HTTPTypes
import Hummingbird
import HummingbirdTesting
import Limits
import Logging
import MetricsModel
import NIOCore
import OTLP
import RemoteWrite
import Testing

@testable import PrometheusAPI

@Suite struct OTLPRouteTests {
    private static let grpcPath = "/opentelemetry.proto.collector.metrics.v1.MetricsService/Export"

    /// A request with a counter; times are seconds before now.
    private static func request(
        temporality: Int = 2,
        _ points: [(start: Int64, time: Int64, value: Int)]
    ) -> String {
        func time(_ age: Int64) -> String { "\"\((TestNode.now - age * 1000) * 1_000_000)\"" }
        let points = points.map {
            """
            {"startTimeUnixNano":\(time($0.start)),"timeUnixNano":\(time($0.time)),"asInt":\($0.value),
             "attributes":[{"key":"_a..b","value":{"stringValue":"x"}}]}
            """
        }
        return """
            {"resourceMetrics":[{"resource":{"attributes":[
              {"key":"service.name","value":{"stringValue":"shop"}},
              {"key":"host.name","value":{"stringValue":"h"}}]},
             "scopeMetrics":[{"scope":{"name":"lib"},"metrics":[{"name":"jobs.done","sum":{
              "aggregationTemporality":\(temporality),"isMonotonic":true,
              "dataPoints":[\(points.joined(separator: ","))]}},
              {"name":"wait","histogram":{"aggregationTemporality":2,"dataPoints":[
               {"timeUnixNano":\(time(0)),"count":1,"bucketCounts":[1,0],"explicitBounds":[1]}]}}]}]}]}
            """
    }

    private static func send(
        _ json: String,
        to path: String = "/otlp/v1/metrics",
        by client: Client
    ) async throws -> Client.Answer {
        try await client.send(.post, path, body: ByteBuffer(string: json)) {
            $0[.contentType] = "Application/JSON; charset=utf-8"
        }
    }

    /// The gauge `g` with the value 7, in protobuf.
    private static var gauge: [UInt8] {
        var writer = MessageWriter()
        writer.message(1) {
            $0.message(2) {
                $0.message(2) { metric in
                    metric.bytes(1, "g".utf8)
                    metric.message(5) {
                        $0.message(1) { point in
                            point.double(3, Double(bitPattern: UInt64(TestNode.now) * 1_000_000))
                            point.double(4, 7)
                        }
                    }
                }
            }
        }
        return writer.bytes
    }

    private static func node(_ values: [String: String]) throws -> TestNode {
        var limits = TenantLimits()
        for (name, text) in values {
            try #require(LimitKey.named(name)).property.assign(text, &limits)
        }
        return TestNode(limits: LimitsTable(defaults: limits))
    }

    @Test(arguments: ["/otlp/v1/metrics", "/api/v1/otlp/v1/metrics", "/v1/metrics"])
    func `a request is answered in its own encoding`(path: String) async throws {
        try await TestNode().serve { client async throws in
            let json = try await Self.send(Self.request([(60, 0, 5)]), to: path, by: client)
            #expect(json.status == 200 && json.body == "{}")
            #expect(json.headers[.contentType] == "application/json")
            let binary = try await client.send(.post, path, body: ByteBuffer(bytes: Self.gauge)) {
                $0[.contentType] = "application/x-protobuf"
            }
            #expect(binary.status == 200 && binary.body.isEmpty)
            #expect(binary.headers[.contentType] == "application/x-protobuf")
            let found = try await client.get("/api/v1/query?query=sum(jobs_done_total)*g").body
            #expect(found.contains(#""35""#), "\(found)")
        }
    }

    @Test func `refused points are a partial success, and errors a status`() async throws {
        try await TestNode().serve { client async throws in
            let partial = try await Self.send(Self.request(temporality: 0, [(1, 0, 5)]), by: client)
            #expect(partial.status == 200)
            #expect(partial.body.contains(#""rejectedDataPoints":"1""#), "\(partial.body)")
            #expect(try await client.get("/api/v1/query?query=wait_count").body.contains(#""1""#))
            let broken = try await Self.send("{\"resourceMetrics\":", by: client)
            #expect(broken.status == 400 && broken.body.hasPrefix(#"{"code":3,"message":"#))
            #expect(try await client.post("/otlp/v1/metrics", "{}").status == 415)
        }
    }

    @Test func `deltas count once, however late and often they come`() async throws {
        try await TestNode().serve { client async throws in
            for point: (Int64, Int64, Int) in [(20, 10, 2), (10, 0, 4), (30, 20, 1), (20, 10, 2)] {
                #expect(
                    try await Self.send(Self.request(temporality: 1, [point]), by: client).body
                        == "{}"
                )
            }
            let found = try await client.get("/api/v1/query?query=increase(jobs_done_total[1m])")
                .body
            #expect(found.contains(#""7""#) && !found.contains("infos"), "\(found)")
        }
    }

    @Test func `deltas that differ only in a dropped label are added up`() async throws {
        var limits = TenantLimits()
        limits.dropLabels = ["user"]
        try await TestNode(limits: LimitsTable(defaults: limits)).serve { client async throws in
            let points = ["a", "b"].map {
                #"{"timeUnixNano":\#(TestNode.now)000000,"asInt":1,"#
                    + #""attributes":[{"key":"user","value":{"stringValue":"\#($0)"}}]}"#
            }
            let request = """
                {"resourceMetrics":[{"scopeMetrics":[{"metrics":[{"name":"d","sum":{
                 "aggregationTemporality":1,"dataPoints":[\(points.joined(separator: ","))]}}]}]}]}
                """
            #expect(try await Self.send(request, by: client).body == "{}")
            let found = try await client.get("/api/v1/query?query=increase(d[1m])").body
            #expect(found.contains(#""2""#), "\(found)")
        }
    }

    @Test func `a point with a wrong clock does not take target_info along`() async throws {
        try await TestNode().serve { client async throws in
            let answer = try await Self.send(Self.request([(0, -3_000_000, 5)]), by: client).body
            #expect(answer.contains(#""rejectedDataPoints":"1""#), "\(answer)")
            #expect(try await client.get("/api/v1/query?query=target_info").body.contains("shop"))
        }
    }

    @Test(arguments: [
        (["otel_translation_strategy": "notranslation"], #""jobs.done""#),
        (["otel_metric_suffixes_enabled": "false"], #""jobs_done""#),
        (["promote_resource_attributes": "a, host.name"], #""host_name":"h","job":"shop","key_a"#),
        (["otel_promote_all_resource_attributes": "true"], #""host_name":"h","job":"shop","key_a"#),
        (
            [
                "otel_promote_all_resource_attributes": "true",
                "otel_ignore_resource_attributes": "host.name",
            ],
            #""jobs_done_total","job":"shop","key_a__b":"x","service_name""#
        ),
        (["otel_keep_identifying_resource_attributes": "true"], #""service_name":"shop""#),
        (["otel_promote_scope_metadata": "true"], #""otel_scope_name":"lib""#),
        (["otel_convert_histograms_to_nhcb": "true"], #""__name__":"wait""#),
        (["otel_label_name_underscore_sanitization": "false"], #""_a__b""#),
        (["otel_label_name_preserve_multiple_underscores": "false"], #""key_a_b""#),
        (["enable_type_and_unit_labels": "true"], #""__type__":"counter""#),
        (["otel_created_timestamp_zero_ingestion_enabled": "true"], #"[1699999940,"0"]"#),
        (
            ["otel_native_delta_ingestion": "true"],
            #""jobs_done_total","job":"shop","key_a__b":"x"},"values":[[1699999880,"#
        ),
    ])
    func `each limit has its effect`(values: [String: String], effect: String) async throws {
        for isSet in [false, true] {
            try await Self.node(isSet ? values : [:]).serve { client async throws in
                _ = try await Self.send(Self.request(temporality: 1, [(130, 120, 5)]), by: client)
                _ = try await Self.send(Self.request([(60, 0, 5)]), by: client)
                let found = try await client.post("/api/v1/query", #"query={job="shop"}[5m]"#).body
                #expect(found.contains(effect) == isSet, "\(found)")
            }
        }
    }

    @Test func `the limit names every strategy`() throws {
        let key = try #require(LimitKey.named("otel_translation_strategy"))
        let names = TranslationStrategy.allCases.map(\.rawValue).joined(separator: ", ")
        #expect(key.property.expectation == "one of " + names)
    }

    /// Makes one gRPC call for each body, and returns the trailers of each call.
    private static func call(
        _ node: TestNode,
        _ bodies: [[UInt8]],
        headers: HTTPFields = [:]
    ) async throws -> [String] {
        let router = Router(
            node.parts().routes,
            authentication: .none(.anonymous),
            logger: Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }
        )
        return try await Application(router: router).test(.router) { client in
            var results: [String] = []
            for body in bodies {
                let answer = try await client.execute(
                    uri: grpcPath,
                    method: .post,
                    headers: headers,
                    body: ByteBuffer(bytes: body)
                )
                #expect(answer.status == .ok)
                results.append(
                    (answer.trailerHeaders ?? [:]).map { "\($0)" }.joined(separator: "; ")
                )
            }
            return results
        }
    }

    @Test func `gRPC has its result in the trailers`() async throws {
        let framed = [0, 0, 0, 0, UInt8(Self.gauge.count)] + Self.gauge
        let limited = try Self.node(["ingestion_rate": "1", "ingestion_burst_size": "1"])
        let results = try await Self.call(limited, [framed, framed, framed + [0], [], Self.gauge])
        #expect(results[0] == "grpc-status: 0")
        #expect(results[1].hasPrefix("grpc-status: 14;"), "\(results[1])")
        #expect(results[2...].allSatisfy { $0.hasPrefix("grpc-status: 3;") }, "\(results)")
        let blocked = try await Self.call(try Self.node(["block_writes": "true"]), [framed])
        #expect(blocked[0].hasPrefix("grpc-status: 7;"))
        let snappy = HTTPField(name: try #require(HTTPField.Name("grpc-encoding")), value: "snappy")
        let refused = try await Self.call(TestNode(), [framed], headers: HTTPFields([snappy]))
        #expect(refused[0].hasPrefix("grpc-status: 12;"), "\(refused)")
    }
}
