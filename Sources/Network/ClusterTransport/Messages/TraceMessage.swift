internal import NIOHPACK
internal import Telemetry

/// The trace context of the next batch on the push stream.
///
/// The context travels as a message, because it differs for each batch and the headers of a stream are sent only once.
/// Earlier versions refuse this message, so the client sends it only if the server's response headers include
/// ``header``.
struct TraceMessage: WireMessage {
    static let kind: UInt8 = 14
    /// The header by which a server says that it records traces.
    static let header = "engram-traces"

    private(set) var headers = TraceHeaders()

    init(_ headers: TraceHeaders) { self.headers = headers }

    var bodySize: Int {
        headers.fields.reduce(4) { $0 + 8 + $1.name.rawValue.utf8.count + $1.value.utf8.count }
    }

    func write(into writer: inout RPCWriter) {
        writer.integer(UInt32(headers.fields.count))
        for (name, value) in headers.fields {
            writer.text(name.rawValue)
            writer.text(value)
        }
    }

    init(from reader: inout RPCReader) throws(RPCMessageError) {
        for _ in 0..<(try reader.count(itemsOfAtLeast: 8)) {
            let (name, value) = (try reader.text("name"), try reader.text("value"))
            headers.add(name, value)
        }
    }
}

extension TraceHeaders {
    /// Reads the trace context from the headers of a call.
    init(_ headers: HPACKHeaders) {
        self.init()
        for (name, value, _) in headers { add(name, value) }
    }
}

extension TraceSpan {
    /// Begins the client's span of a call, within the current trace.
    static func calling(_ name: String, at address: String) -> TraceSpan? {
        let span = step(name, isCall: true)
        span?.set("server.address", address)
        return span
    }
}
