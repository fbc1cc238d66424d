internal import JSONCoding
internal import MetricsModel
internal import NIOCore

/// Values in the forms of Prometheus' API, for responses that are small; ``JSONBuffer`` writes the large ones.
extension JSON {
    /// Converts a time in milliseconds to a JSON number of seconds, or nil to null.
    static func timestamp(_ milliseconds: Int64?) -> JSON {
        guard let milliseconds else { return .null }
        return written { $0.timestamp(milliseconds) }
    }

    /// A number; NaN and infinities are strings.
    static func float(_ value: Double) -> JSON { written { $0.number(value) } }

    static func seconds(_ duration: Duration) -> JSON { written { $0.seconds(duration) } }

    private static func written(_ write: (inout JSONBuffer) -> Void) -> JSON {
        var buffer = JSONBuffer(capacity: 32)
        write(&buffer)
        return .verbatim(String(buffer: buffer.bytes))
    }
}

extension JSONBuffer {
    init(_ json: JSON) {
        self.init()
        raw(json: json.text(escaping: Self.isUnsafe))
    }

    /// The response to a request that has succeeded.
    static func success(_ data: JSON, warnings: [String] = []) -> JSONBuffer {
        let answer: JSON = ["status": "success", "data": data]
        return JSONBuffer(warnings.isEmpty ? answer : answer.appending(["warnings": warnings.json]))
    }
}
