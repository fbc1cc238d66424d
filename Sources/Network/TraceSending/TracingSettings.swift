package import Telemetry

/// The settings for which traces a process records, and where it sends them.
package struct TracingSettings: Sendable, Equatable {
    /// Where spans are sent; nil turns tracing off.
    package var endpoint: TraceEndpoint?
    package var format = TraceFormat.otlp
    /// Headers of each request to the receiver.
    package var headers: [NamedText] = []
    /// Longest time for one request to the receiver.
    package var timeout = Duration.seconds(10)
    /// The value of `service.name`; empty to use the name of the executable.
    package var serviceName = ""
    /// The attributes of the process, which all spans share.
    package var attributes: [NamedText] = []
    package var sampling = TraceSampling()

    package init() {}
}

/// How spans are written for a receiver.
package enum TraceFormat: String, Sendable, CaseIterable {
    case otlp
    case zipkin

    /// The default URL path at which receivers accept spans.
    package var path: String { self == .otlp ? "/v1/traces" : "/api/v2/spans" }

    var contentType: String { self == .otlp ? "application/x-protobuf" : "application/json" }
}
