internal import RemoteWrite
internal import Telemetry

/// The protobuf messages of OTLP's trace service (`opentelemetry/proto/trace/v1/trace.proto`).
enum OTLPMessages {
    /// An `ExportTraceServiceRequest` with one resource and one scope.
    static func request(_ spans: [FinishedSpan], of resource: [NamedText]) -> [UInt8] {
        var writer = MessageWriter()
        writer.message(1) { resourceSpans in
            resourceSpans.message(1) { message in
                for item in resource { message.attribute(1, item.name, .text(item.value)) }
            }
            resourceSpans.message(2) { scopeSpans in
                scopeSpans.message(1) { $0.text(1, "engram") }
                for span in spans { scopeSpans.message(2) { write(span, &$0) } }
            }
        }
        return writer.bytes
    }

    /// The number `rejected_spans` in the `partial_success` of a response; 0 if it has none.
    static func rejectedCount(in response: [UInt8]) -> Int {
        response.withUnsafeBytes { bytes -> Int in
            guard var reader = WireReader(bytes) else { return 0 }
            func varint() -> UInt64 {
                // A truncated varint counts as 0, and an overlong one as `UInt64.max`.
                do { return try reader.varint() } catch { return reader.isAtEnd ? 0 : .max }
            }
            guard varint() == 0x0A, varint() > 0, varint() == 0x08 else { return 0 }
            return Int(clamping: varint())
        }
    }

    private static func write(_ span: FinishedSpan, _ writer: inout MessageWriter) {
        withUnsafeBytes(of: (span.trace.high.bigEndian, span.trace.low.bigEndian)) {
            writer.bytes(1, $0)
        }
        withUnsafeBytes(of: span.id.bigEndian) { writer.bytes(2, $0) }
        if !span.state.isEmpty { writer.text(3, span.state) }
        if let parent = span.parent {
            withUnsafeBytes(of: parent.bigEndian) { writer.bytes(4, $0) }
        }
        writer.text(5, span.name)
        writer.varint(6, UInt64(span.kind.rawValue))
        writer.fixed64(7, span.start)
        writer.fixed64(8, span.end)
        for (name, value) in span.attributes { writer.attribute(9, name, value) }
        guard let error = span.error else { return }
        writer.message(15) { status in
            status.text(2, error)
            // STATUS_CODE_ERROR
            status.varint(3, 2)
        }
    }
}

extension MessageWriter {
    /// A `KeyValue` with its `AnyValue`.
    fileprivate mutating func attribute(
        _ field: UInt64,
        _ name: String,
        _ value: FinishedSpan.Value
    ) {
        message(field) { pair in
            pair.text(1, name)
            pair.message(2) { any in
                switch value {
                case .text(let text): any.text(1, text)
                case .boolean(let value): any.varint(2, value ? 1 : 0)
                case .integer(let number): any.varint(3, UInt64(bitPattern: number))
                case .number(let number): any.fixed64(4, number.bitPattern)
                }
            }
        }
    }

    fileprivate mutating func text(_ field: UInt64, _ text: String) { bytes(field, text.utf8) }
}
