internal import Tracing

/// The trace propagation headers of a request: W3C Trace Context and Zipkin's B3.
package struct TraceHeaders: Sendable {
    package enum Name: String, Sendable, CaseIterable {
        case parent = "traceparent"
        case state = "tracestate"
        case b3
        case b3Trace = "x-b3-traceid"
        case b3Span = "x-b3-spanid"
        case b3Sampled = "x-b3-sampled"
        case b3Flags = "x-b3-flags"
    }

    package private(set) var fields: [(name: Name, value: String)] = []

    /// The maximum size in bytes of a header value; it is the size that W3C Trace Context recommends for `tracestate`.
    static let maximumSize = 512
    private static let maximumCount = 16

    package init() {}

    /// Keeps a header if it is a trace header whose value is printable ASCII and within the limits.
    ///
    /// - Parameter name: The name of the header, in lower case.
    package mutating func add(_ name: String, _ value: @autoclosure () -> String) {
        // Fast path: the first letter rules out most other headers.
        switch name.utf8.first {
        case UInt8(ascii: "t"), UInt8(ascii: "b"), UInt8(ascii: "x"): break
        default: return
        }
        guard let name = Name(rawValue: name), fields.count < Self.maximumCount else { return }
        let value = value()
        guard value.utf8.count <= Self.maximumSize,
            value.utf8.allSatisfy({ $0 >= 0x20 && $0 < 0x7F })
        else { return }
        fields.append((name, value))
    }

    /// The first value of a header.
    package subscript(name: Name) -> String? { fields.first { $0.name == name }?.value }

    /// The extractor and injector through which a tracer reads and writes ``TraceHeaders``.
    struct Access: Extractor, Injector {
        func extract(key: String, from headers: TraceHeaders) -> String? {
            Name(rawValue: key).flatMap { headers[$0] }
        }

        func inject(_ value: String, forKey key: String, into headers: inout TraceHeaders) {
            headers.add(key, value)
        }
    }
}
