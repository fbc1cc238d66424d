internal import HTTPTypes
internal import RemoteWrite

/// The content type and encoding of a write request.
enum WriteContent {
    /// The body cannot be read; the client may send it in another format.
    struct Unsupported: Error, CustomStringConvertible {
        let description: String
    }

    /// The version of remote write of a body.
    ///
    /// Without a type it is 1.0, as old clients send none. The header with the protocol version is ignored.
    static func version(_ headers: HTTPFields) throws(Unsupported) -> WriteVersion {
        try headers[.contentType].map(version(ofType:)) ?? .one
    }

    /// The compression of a body; snappy if the headers name none.
    static func compression(_ headers: HTTPFields) throws(Unsupported) -> BodyCompression {
        guard let encoding = headers[.contentEncoding] else { return .snappy }
        guard BodyCompression(name: encoding) == .snappy else {
            throw Unsupported(
                description: "unsupported Content-Encoding \"\(encoding)\", expected \"snappy\""
            )
        }
        return .snappy
    }

    private static func version(ofType type: String) throws(Unsupported) -> WriteVersion {
        // What Prometheus sends for 1.0, without work on each of its characters.
        if type == "application/x-protobuf" { return .one }
        let parts = type.split(separator: ";").map { part in
            part.filter { !$0.isWhitespace && $0 != "\"" }.lowercased()
        }
        guard parts.first == "application/x-protobuf" else {
            throw Unsupported(
                description: "unsupported Content-Type \"\(type)\", expected \(expected)"
            )
        }
        var version = WriteVersion.one
        for part in parts.dropFirst() where part.hasPrefix("proto=") {
            switch part.dropFirst(6) {
            case "prometheus.writerequest": version = .one
            case "io.prometheus.write.v2.request": version = .two
            default:
                throw Unsupported(
                    description: "unsupported message in Content-Type \"\(type)\", "
                        + "expected \(expected)"
                )
            }
        }
        return version
    }

    private static let expected =
        "application/x-protobuf with proto=prometheus.WriteRequest (remote write 1.0, as without "
        + "proto) or proto=io.prometheus.write.v2.Request (2.0)"
}
