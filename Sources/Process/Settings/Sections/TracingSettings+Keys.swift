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
            Where the process sends its own [traces](../operation/tracing.md); without it there are none. A URL without a path gets \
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
            "Headers of the requests to the receiver, such as `authorization=Bearer%20TOKEN`."
        ),
        ConfigurationKey(
            "tracing.timeout",
            \.tracing.timeout,
            .duration(Duration.milliseconds(1)...Duration.seconds(300)),
            "How long the receiver may take for a request."
        ),
        ConfigurationKey(
            "tracing.serviceName",
            \.tracing.serviceName,
            .serviceName,
            default: "the name of the executable",
            "The service that the spans belong to."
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
            "The share of requests and rule evaluations that are traced. Above 0, all flushes and merges are."
        ),
        ConfigurationKey(
            "tracing.followClients",
            \.tracing.sampling.followsClients,
            .boolean,
            "Whether `traceparent` or B3 headers decide if their request is traced, instead of `tracing.sampleRatio`."
        ),
        ConfigurationKey(
            "tracing.maxRate",
            \.tracing.sampling.maximumRate,
            .integer(1...1_000_000),
            "Maximum number of traces that a process starts per second for each tenant and route."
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
