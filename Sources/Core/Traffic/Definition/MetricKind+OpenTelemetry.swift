internal import MetricsModel

/// Handles the metrics of OpenTelemetry.
///
/// The names of these metrics and their labels depend on how they were translated to Prometheus names, so each spelling
/// is tried.
extension MetricKind {
    /// The prefix before `calls` or `calls_total` in the name of a span counter; nil for other names.
    static func spanPrefix(of name: String) -> String? {
        guard let ending = ["calls_total", "calls"].first(where: name.hasSuffix) else { return nil }
        let prefix = String(name.dropLast(ending.count))
        return prefix.isEmpty || prefix.hasSuffix("_") || prefix.hasSuffix(".") ? prefix : nil
    }

    func telemetryMetrics(of measure: Measure) -> [StoredMetric] {
        let histograms = durationNames.flatMap {
            StoredMetric.histogram($0.name, unit: $0.unit, for: measure)
        }
        switch (measure, self) {
        case (.durations, _), (.durationSum, _), (.requests, .httpServers),
            (.attempts, .httpServers):
            return histograms
        case (.requests, .spans(let counter)): return [StoredMetric(name: counter)]
        case (.requests, .serviceGraph):
            return [
                StoredMetric(name: "traces_service_graph_request_total"),
                StoredMetric(name: "traces_service_graph_request_failed_total", isFailedPart: true),
            ]
        default: return []
        }
    }

    func telemetryReport(_ labels: Labels) -> SeriesReport? {
        var (flow, doubt) = (Flow(), String?.none)
        switch self {
        case .spans:
            guard
                ["SPAN_KIND_SERVER", "SPAN_KIND_CONSUMER"].contains(
                    labels.first(of: "span_kind", "span.kind")
                )
            else { return nil }
            flow = Self.spanFlow(labels)
            if flow.response.text.isEmpty, Self.spanPrefix(of: labels.name) != nil {
                doubt =
                    "Some series have no status, so no failure can be seen. Remove status.code from exclude_dimensions."
            }
        case .httpServers: flow = Self.serverFlow(labels)
        default:
            (flow.caller.name, flow.callee.name) = (
                labels.first(of: "client"), labels.first(of: "server")
            )
        }
        let target = [("instance", labels.first(of: "instance")), ("caller", flow.caller.name)]
        let edge = Labels(
            target + [("workload", flow.callee.name), ("namespace", flow.callee.namespace)]
        )
        return SeriesReport(flow: flow, edge: edge, doubt: doubt)
    }

    private var durationNames: [(name: String, unit: Double)] {
        switch self {
        case .spans(let counter):
            let endings: [(String, Double)] = [
                ("duration_milliseconds", 1000), ("duration_seconds", 1), ("duration", 1000),
                ("latency", 1),
            ]
            return endings.map { ((Self.spanPrefix(of: counter) ?? "") + $0, $1) }
        case .httpServers:
            return ["http_server_request_duration", "http.server.request.duration"].flatMap {
                [($0 + "_seconds", 1), ($0, 1)]
            }
        default: return ["_seconds", ""].map { ("traces_service_graph_request_server" + $0, 1) }
        }
    }

    private static func spanFlow(_ labels: Labels) -> Flow {
        var flow = Flow()
        flow.callee.name = labels.first(of: "service_name", "service.name", "service")
        flow.callee.namespace = labels.first(of: "service_namespace", "service.namespace")
        flow.version = labels.first(of: "service_version", "service.version")
        flow.operation = labels.first(of: "span_name", "span.name")
        let status = labels.first(
            of: "status_code",
            "status.code",
            "otel_status_code",
            "otel.status_code"
        )
        flow.response = ResponseCode(status.trimmingPrefix("STATUS_CODE_").lowercased())
        flow.outcome = flow.response.text == "error" ? .failure : .success
        return flow
    }

    private static func serverFlow(_ labels: Labels) -> Flow {
        var flow = Flow()
        let job = labels.first(of: "job").split(separator: "/", maxSplits: 1).map(String.init)
        flow.callee = Flow.End(name: job.last ?? "", namespace: job.count > 1 ? job[0] : "")
        let code = labels.first(of: "http_response_status_code", "http.response.status_code")
        let error = labels.first(of: "error_type", "error.type")
        flow.response = ResponseCode(code: code, flags: error == code ? "" : error)
        flow.outcome = error.isEmpty ? flow.response.outcome : .failure
        return flow
    }
}
