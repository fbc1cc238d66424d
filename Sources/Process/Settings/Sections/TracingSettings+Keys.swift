internal import ConfigurationText
internal import Telemetry
internal import TraceSending

extension TracingSettings {
    static let keys = [
        ConfigurationKey(
            "tracing.endpoint",
            \.tracing.endpoint,
            .traceEndpoint,
            masking: TraceEndpoint.masked,
            """
            Where the process sends its own [traces](../operation/tracing.md). If neither this key nor OpenTelemetry's \
            `OTEL_…` environment variables set an endpoint, tracing is off. If the URL has no path, Engram appends \
            `/v1/traces`, or `/api/v2/spans` for Zipkin.
            """
        ),
        ConfigurationKey(
            "tracing.format",
            \.tracing.format,
            .choice,
            "`otlp` is OTLP over HTTP with protobuf, `zipkin` is Zipkin's JSON."
        ),
        ConfigurationKey(
            "tracing.headers",
            \.tracing.headers,
            .namedTexts(areHeaders: true),
            masking: NamedText.masked,
            "HTTP headers that are sent to `tracing.endpoint`, such as `authorization=Bearer%20TOKEN`."
        ),
        ConfigurationKey(
            "tracing.timeout",
            \.tracing.timeout,
            .duration(Duration.milliseconds(1)...Duration.seconds(300)),
            "Timeout of each request that sends spans to `tracing.endpoint`."
        ),
        ConfigurationKey(
            "tracing.serviceName",
            \.tracing.serviceName,
            .serviceName,
            default: "the name of the executable",
            "The service name that the process reports in its spans."
        ),
        ConfigurationKey(
            "tracing.attributes",
            \.tracing.attributes,
            .namedTexts(areHeaders: false),
            "Attributes that describe the process in all spans, such as `k8s.cluster.name=west`."
        ),
        ConfigurationKey(
            "tracing.sampleRatio",
            \.tracing.sampling.ratio,
            .ratio,
            """
            The fraction of requests and rule evaluations that are traced. Block flushes and merges are always traced, \
            unless the value is 0.
            """
        ),
        ConfigurationKey(
            "tracing.followClients",
            \.tracing.sampling.followsClients,
            .boolean,
            "Whether the sampling decision in a request's `traceparent` or B3 headers overrides `tracing.sampleRatio`."
        ),
        ConfigurationKey(
            "tracing.maxRate",
            \.tracing.sampling.maximumRate,
            .integer(1...1_000_000),
            """
            Maximum number of traces that a process starts per second for each tenant and route. Requests with and \
            without trace headers are counted separately.
            """
        ),
    ]
}

extension SettingType where Value == TraceEndpoint? {
    fileprivate static var traceEndpoint: Self {
        Self("URL", "a URL such as http://127.0.0.1:4318, or nothing") { text in
            text.isEmpty ? .some(nil) : TraceEndpoint(text).map { .some($0) }
        } format: {
            TraceEndpoint.masked($0?.text ?? "")
        }
    }
}

extension SettingType where Value == [NamedText] {
    fileprivate static func namedTexts(areHeaders: Bool) -> Self {
        Self("PAIRS", "NAME=VALUE, separated by commas, with percent-encoded values", .list) {
            text in
            NamedText.list(text).flatMap { !areHeaders || $0.allSatisfy(\.isHeader) ? $0 : nil }
        } format: { list in
            list.map { areHeaders ? $0.name + "=***" : $0.text }.joined(separator: ",")
        }
    }
}

extension SettingType where Value == String {
    fileprivate static var serviceName: Self {
        Self("NAME", "up to 255 bytes", read: { $0.utf8.count <= 255 ? $0 : nil }, format: { $0 })
    }
}

extension SettingType where Value == Double {
    fileprivate static var ratio: Self {
        Self("RATIO", "a number from 0 to 1", .number) { text in
            Double(text).flatMap { (0...1).contains($0) ? $0 : nil }
        } format: {
            "\($0)"
        }
    }
}
