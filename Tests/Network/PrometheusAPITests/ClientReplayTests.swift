import Foundation
import HTTPTypes
import MetricsModel
import NIOCore
import Testing

@testable import PrometheusAPI

/// The requests of programs that use a Prometheus, in the form and order in which they send them.
@Suite struct ClientReplayTests {
    private struct Call {
        var method: HTTPRequest.Method
        var path: String
        /// The parameters, in the URL for GET and in a form for POST.
        var parameters: [(String, String)] = []
        var expected: JSONShape

        static func get(
            _ path: String,
            _ parameters: [(String, String)] = [],
            _ expected: JSONShape
        ) -> Call {
            Call(method: .get, path: path, parameters: parameters, expected: expected)
        }

        static func post(
            _ path: String,
            _ parameters: [(String, String)] = [],
            _ expected: JSONShape
        ) -> Call {
            Call(method: .post, path: path, parameters: parameters, expected: expected)
        }
    }

    private static let now = "1700000000"
    private static let hour = [("start", "1699996400"), ("end", now)]

    private static let labels: [Labels] = [
        ["__name__": "up", "job": "app"],
        [
            "__name__": "istio_requests_total", "reporter": "source",
            "source_workload_namespace": "shop", "destination_service_name": "cart",
            "response_code": "200", "response_flags": "-",
        ],
        [
            "__name__": "traces_span_metrics_calls_total", "service_name": "cart",
            "span_kind": "SPAN_KIND_SERVER", "span_name": "/pay",
            "status_code": "STATUS_CODE_ERROR",
        ],
        [
            "__name__": "traces_span_metrics_duration_milliseconds_bucket", "service_name": "cart",
            "span_kind": "SPAN_KIND_SERVER", "le": "+Inf",
        ],
    ]
    private static let series: [(Labels, [(Int64, Double)])] = labels.map { labels in
        (labels, (0...40).map { (TestNode.now - (40 - Int64($0)) * 15_000, Double($0)) })
    }

    private func replay(_ calls: [Call]) async throws {
        try await TestNode().serve { client async throws in
            #expect(try await client.push(Self.series).status == 204)
            for call in calls {
                let form = call.parameters.map { "\(Self.escape($0.0))=\(Self.escape($0.1))" }
                    .joined(separator: "&")
                let answer =
                    call.method == .get
                    ? try await client.get("\(call.path)?\(form)")
                    : try await client.post(call.path, form)
                let json = try? JSONSerialization.jsonObject(with: Data(answer.body.utf8))
                let object = json as? [String: Any]
                #expect(
                    answer.status == 200 && object?["status"] as? String == "success"
                        && call.expected.fits(object?["data"]),
                    "\(call.path) \(call.parameters): \(answer.status) \(answer.body.prefix(500))"
                )
            }
        }
    }

    private static func escape(_ text: String) -> String {
        text.addingPercentEncoding(withAllowedCharacters: .alphanumerics) ?? ""
    }

    private static func vector(_ count: Int) -> JSONShape {
        .object(["resultType": .exactly("vector"), "result": .elements(count, .object([:]))])
    }

    @Test func `the methods of the Go client library get what they decode`() async throws {
        let api = "/api/v1"
        try await replay([
            .get("\(api)/alerts", [], .object(["alerts": .list(.object([:]))])),
            .get(
                "\(api)/alertmanagers",
                [],
                .object(["activeAlertmanagers": .list(.text), "droppedAlertmanagers": .list(.text)])
            ),
            .get("\(api)/status/buildinfo", [], .object(["version": .text, "goVersion": .text])),
            .get("\(api)/status/config", [], .object(["yaml": .text])),
            .get("\(api)/status/flags", [], .map(.text)),
            .post("\(api)/labels", Self.hour + [("match[]", "up")], .elements(2, .text)),
            .get("\(api)/label/job/values", Self.hour, .elements(1, .exactly("app"))),
            .get("\(api)/metadata", [("metric", ""), ("limit", "")], .map(.list(.object([:])))),
            .post("\(api)/query", [("query", "up"), ("time", Self.now)], Self.vector(1)),
            .post(
                "\(api)/query_range",
                Self.hour + [("query", "up"), ("step", "60"), ("timeout", "30s")],
                .object(["resultType": .exactly("matrix")])
            ),
            .post("\(api)/query_exemplars", Self.hour + [("query", "up")], .elements(0, .text)),
            .post("\(api)/format_query", [("query", "up+1")], .exactly("up + 1")),
            .get(
                "\(api)/status/runtimeinfo",
                [],
                .object([
                    "startTime": .text, "CWD": .text, "reloadConfigSuccess": .flag,
                    "lastConfigTime": .text, "corruptionCount": .number, "goroutineCount": .number,
                    "GOMAXPROCS": .number, "GOGC": .text, "GODEBUG": .text,
                    "storageRetention": .text,
                ])
            ),
            .post("\(api)/series", Self.hour + [("match[]", "up")], .elements(1, .map(.text))),
            .get("\(api)/rules", [], .object(["groups": .list(.object([:]))])),
            .get(
                "\(api)/targets",
                [],
                .object([
                    "activeTargets": .list(.object([:])), "droppedTargets": .list(.object([:])),
                ])
            ),
            .get(
                "\(api)/targets/metadata",
                [("match_target", "{job=\"a\"}"), ("metric", ""), ("limit", "")],
                .list(.object([:]))
            ),
            .get("\(api)/status/tsdb", [], .object(["headStats": .map(.number)])),
            .get(
                "\(api)/status/walreplay",
                [],
                .object(["min": .number, "max": .number, "current": .number])
            ),
        ])
    }

    @Test func `Grafana tests a data source, opens its editor and draws a panel`() async throws {
        let api = "/prometheus/api/v1"
        try await replay([
            .post(
                "\(api)/query",
                [("query", "1+1"), ("time", Self.now)],
                .object(["resultType": .exactly("scalar")])
            ),
            .get("\(api)/status/buildinfo", [], .object(["application": .text])),
            .get(
                "\(api)/label/__name__/values",
                Self.hour + [("limit", "40000")],
                .elements(4, .text)
            ),
            .get("\(api)/metadata", [("limit", "40000")], .map(.list(.object([:])))),
            .get("\(api)/rules", [], .object(["groups": .elements(0, .text)])),
            // In this request, the client sends the times in milliseconds.
            .get(
                "\(api)/query_exemplars",
                [("query", "test"), ("start", "1699996400000"), ("end", "1700000000000")],
                .elements(0, .text)
            ),
            .post(
                "\(api)/labels",
                Self.hour + [("match[]", "{__name__=\"up\"}"), ("limit", "40000")],
                .elements(2, .text)
            ),
            .post(
                "\(api)/query_range",
                Self.hour + [("query", "rate(up[1m0s])"), ("step", "15")],
                .object(["resultType": .exactly("matrix")])
            ),
            .get("\(api)/alerts", [], .object(["alerts": .elements(0, .text)])),
        ])
    }

    @Test func `Kiali starts and draws its graph`() async throws {
        let api = "/api/v1"
        try await replay([
            .get("\(api)/status/buildinfo", [], .object(["version": .text])),
            .get(
                "\(api)/status/config",
                [],
                .object(["yaml": .exactly("global:\n  scrape_interval: 15s\n")])
            ),
            .get("\(api)/status/runtimeinfo", [], .object(["storageRetention": .exactly("100y")])),
            .get(
                "\(api)/label/__name__/values",
                [("start", "0"), ("end", Self.now)],
                .elements(4, .text)
            ),
            .post(
                "\(api)/query",
                [
                    (
                        "query",
                        """
                        sum(rate(istio_requests_total{reporter="source",source_workload_namespace="shop"} \
                        [60s])) by (source_workload_namespace,destination_service_name,request_protocol,\
                        response_code,grpc_response_status,response_flags) > 0
                        """
                    ), ("time", Self.now),
                ],
                Self.vector(1)
            ),
            .post(
                "\(api)/query",
                [("query", "count({source_workload_namespace=\"shop\"}) by (__name__)")],
                Self.vector(1)
            ),
        ])
    }

    @Test func `Jaeger shows the performance of services`() async throws {
        let filter = "service_name =~ \"cart\", span_kind =~ \"SPAN_KIND_SERVER\""
        let queries = [
            "sum(rate(traces_span_metrics_calls_total{\(filter)}[10m])) by (service_name)",
            """
            sum(rate(traces_span_metrics_calls_total{\(filter), status_code = "STATUS_CODE_ERROR"}[10m])) \
            by (service_name) / sum(rate(traces_span_metrics_calls_total{\(filter)}[10m])) by (service_name)
            """,
            """
            histogram_quantile(0.95, sum(rate(traces_span_metrics_duration_milliseconds_bucket{\
            \(filter), }[10m])) by (service_name,le))
            """,
        ]
        try await replay(
            queries.map {
                .post(
                    "/api/v1/query_range",
                    Self.hour + [("query", $0), ("step", "5")],
                    .object([
                        "resultType": .exactly("matrix"),
                        "result": .elements(
                            1,
                            .object(["metric": .object(["service_name": .exactly("cart")])])
                        ),
                    ])
                )
            }
        )
    }
}
