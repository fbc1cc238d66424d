internal import MetricsModel

/// The series of one counter, with the names that Envoy, ztunnel and the span metrics connector use.
struct ProxySeries {
    typealias Columns = [(labels: Labels, value: ProxyCounter.Value)]

    let place: ProxyCounter.Place
    let route: MeshPlan.Route
    let plan: MeshPlan
    /// The number of rollouts that the reporting workload has had.
    let generation: Int

    func ofProxy(_ durations: MeshCollection.Durations) -> Columns {
        let common = Labels(
            Self.labels(of: caller, "source") + Self.labels(of: callee, "destination")
                + requestLabels + scrapeLabels
        )
        func named(_ name: String) -> Labels {
            common.setting(Labels.metricName, to: "istio_" + name)
        }
        guard route.transport == .tcp else {
            return [(named("requests_total"), .count(times: 1))]
                + Self.histogram(named("request_duration_milliseconds"), durations)
        }
        // Only the counter of closed connections reports a failure in `response_flags`. The other TCP series keep "-".
        let flag = !place.response.isFailure ? "-" : place.reporter == .source ? "CONNECT" : "DENY"
        let bytes = place.response.isFailure ? [] : [("sent", 150_000.0), ("received", 42_000)]
        let policy = place.response.isFailure ? "unknown" : "mutual_tls"
        return [
            (
                named("tcp_connections_opened_total").setting(
                    "connection_security_policy",
                    to: policy
                ), .count(times: 1)
            ),
            (
                named("tcp_connections_closed_total").setting("response_flags", to: flag),
                .count(times: 1)
            ),
        ] + bytes.map { (named("tcp_\($0)_bytes_total"), .count(times: $1)) }
    }

    var ofSpans: Columns {
        guard place.reporter == .destination, route.transport != .tcp else { return [] }
        let common = Labels(
            scrapeLabels + [
                ("service_name", "\(callee.app).\(callee.namespace)"),
                ("span_kind", "SPAN_KIND_SERVER"), ("span_name", "GET /" + callee.app),
                (
                    "status_code",
                    place.response.isFailure ? "STATUS_CODE_ERROR" : "STATUS_CODE_UNSET"
                ), ("peer", caller.name), ("http_status_code", code),
            ]
        )
        return [
            (
                common.setting(Labels.metricName, to: "traces_span_metrics_calls_total"),
                .count(times: 1)
            )
        ]
            + Self.histogram(
                common.setting(Labels.metricName, to: "traces_span_metrics_duration_milliseconds"),
                .classic
            )
    }

    private var caller: MeshPlan.Workload { plan.workloads[route.from] }

    private var callee: MeshPlan.Workload { plan.workloads[route.to] }

    private var code: String { ["200", "404", "500", "503", "503"][place.response.rawValue] }

    private var requestLabels: [(String, String)] {
        let isLost = place.response == .noConnection && route.transport != .tcp
        let isGRPC = route.transport == .grpc && !isLost
        return [
            ("reporter", "\(place.reporter)"), ("request_protocol", route.transport.rawValue),
            ("response_flags", isLost ? "UF" : "-"),
            ("response_code", route.transport == .tcp ? "" : isGRPC ? "200" : code),
            (
                "grpc_response_status",
                isGRPC ? ["0", "5", "13", "14"][place.response.rawValue] : ""
            ),
            (
                "destination_service",
                callee.proxy == .absent
                    ? callee.app : "\(callee.app).\(callee.namespace).svc.cluster.local"
            ),
            ("destination_service_name", callee.app),
            ("destination_service_namespace", callee.namespace),
        ]
    }

    /// The labels that Prometheus adds.
    private var scrapeLabels: [(String, String)] {
        let workload = place.reporter == .source ? caller : callee
        let set = String((0x5_C9F8 + generation * 0x1_3A7D) & 0xF_FFFF, radix: 16)
        let pod =
            place.reporter == .waypoint
            ? "waypoint-" + workload.name : "\(workload.name)-\(set)-\(place.pod)"
        return [
            ("job", "kubernetes-pods"), ("instance", pod + ":15020"),
            ("namespace", workload.namespace), ("pod", pod),
            ("node", "node-\(place.pod)"), ("cluster", workload.cluster), ("mesh_id", "made-up"),
        ]
    }

    private static func labels(of workload: MeshPlan.Workload, _ side: String) -> [(String, String)]
    {
        let version = workload.version ?? "v1"
        let known = [
            ("workload", workload.name), ("workload_namespace", workload.namespace),
            ("app", workload.app), ("version", version),
            ("canonical_service", workload.app), ("canonical_revision", version),
            ("cluster", workload.cluster),
        ]
        return known.map { ("\(side)_\($0)", workload.proxy == .absent ? "unknown" : $1) }
    }

    private static func histogram(_ labels: Labels, _ form: MeshCollection.Durations) -> Columns {
        func named(_ suffix: String) -> Labels {
            labels.setting(Labels.metricName, to: labels.name + suffix)
        }
        guard form != .native else { return [(labels, .native)] }
        let buckets: Columns = ProxyCounter.bounds.enumerated().map {
            (named("_bucket").setting("le", to: FloatText.api($1)), .bucket($0))
        }
        return (form == .classic ? buckets : []) + [
            (named("_sum"), .sum), (named("_count"), .count(times: 1)),
        ]
    }
}
