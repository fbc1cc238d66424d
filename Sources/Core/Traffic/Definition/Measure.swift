/// The quantity that is counted.
///
/// The raw value is the part of the measure's metric name that follows `engram:`.
package enum Measure: String, CaseIterable, Sendable {
    /// The requests as their callers saw them: a retried request counts once, with its final result.
    case requests
    /// The requests that each pod has answered, including those that were then retried.
    case attempts
    case connections
    case failedConnections = "failed_connections"
    case tcpBytes = "tcp_bytes"
    case durations = "request_seconds_bucket"
    case durationSum = "request_seconds_sum"
    case requestSizes = "request_bytes_bucket"
    case responseSizes = "response_bytes_bucket"

    static let prefix = "engram:"

    var metricName: String { Self.prefix + rawValue }

    var hasBuckets: Bool { self == .durations || self == .requestSizes || self == .responseSizes }

    /// Whether the measure adds up durations or bytes, instead of counting events.
    var isSum: Bool { self == .durationSum || self == .tcpBytes }
}
