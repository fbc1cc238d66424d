internal import HTTPTypes
internal import RemoteWrite

/// The content type and encoding of a write request.
enum WriteContent {
    /// Returns the remote write version that `Content-Type` names.
    ///
    /// The default is 1.0, because old clients send no content type. `X-Prometheus-Remote-Write-Version` is ignored.
    static func version(_ headers: HTTPFields) throws(WriteFailure) -> WriteVersion {
        try headers[.contentType].map(version(ofType:)) ?? .one
    }

    /// The compression that a header names, in a protocol other than remote write.
    static func compression(named name: String?) throws(WriteFailure) -> BodyCompression {
        guard let compression = BodyCompression(name: name ?? "") else {
            throw WriteFailure(
                .unsupportedMediaType,
                "unsupported encoding \"\(name?.prefix(100) ?? "")\", expected gzip, zstd, deflate, snappy or none"
            )
        }
        return compression
    }

    /// Returns the compression of a remote write request, and refuses anything but snappy.
    ///
    /// A client that tries another compression falls back to snappy only if it gets this refusal.
    static func compression(_ headers: HTTPFields) throws(WriteFailure) -> BodyCompression {
        guard let encoding = headers[.contentEncoding] else { return .snappy }
        guard BodyCompression(name: encoding) == .snappy else {
            throw WriteFailure(
                .unsupportedMediaType,
                "unsupported Content-Encoding \"\(encoding)\", expected \"snappy\""
            )
        }
        return .snappy
    }

    private static func version(ofType type: String) throws(WriteFailure) -> WriteVersion {
        // Fast path for the content type that Prometheus sends for 1.0.
        if type == "application/x-protobuf" { return .one }
        let parts = type.split(separator: ";").map { part in
            part.filter { !$0.isWhitespace && $0 != "\"" }.lowercased()
        }
        guard parts.first == "application/x-protobuf" else {
            throw WriteFailure(
                .unsupportedMediaType,
                "unsupported Content-Type \"\(type)\", expected \(expected)"
                    + (textTypes.contains(parts.first ?? "") ? textHint : "")
            )
        }
        var version = WriteVersion.one
        for part in parts.dropFirst() where part.hasPrefix("proto=") {
            switch part.dropFirst(6) {
            case "prometheus.writerequest": version = .one
            case "io.prometheus.write.v2.request": version = .two
            default:
                throw WriteFailure(
                    .unsupportedMediaType,
                    "unsupported message in Content-Type \"\(type)\", "
                        + "expected \(expected)"
                )
            }
        }
        return version
    }

    private static let expected =
        "application/x-protobuf with proto=prometheus.WriteRequest (remote write 1.0, as without "
        + "proto) or proto=io.prometheus.write.v2.Request (2.0)"

    /// The content types of text formats, and the content type that curl sends by default.
    private static let textTypes = [
        "text/plain", "application/openmetrics-text", "application/x-www-form-urlencoded",
    ]
    private static let textHint = "; send the text format to /api/v1/import/prometheus"
}
