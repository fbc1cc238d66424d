internal import Telemetry

/// The protobuf messages of OTLP's trace service (`opentelemetry/proto/trace/v1/trace.proto`).
enum OTLPMessages {
    /// An `ExportTraceServiceRequest` with one resource and one scope.
    static func request(_ spans: [FinishedSpan], of resource: [NamedText]) -> [UInt8] {
        var writer = Writer()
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
        var rest = response[...]
        func varint() -> UInt64 {
            var value: UInt64 = 0
            for shift in stride(from: 0, to: 64, by: 7) {
                guard let byte = rest.popFirst() else { return 0 }
                value |= UInt64(byte & 0x7F) << UInt64(shift)
                if byte < 0x80 { break }
            }
            return value
        }
        guard varint() == 0x0A, varint() > 0, varint() == 0x08 else { return 0 }
        return Int(clamping: varint())
    }

    private static func write(_ span: FinishedSpan, _ writer: inout Writer) {
        writer.message(1) {
            $0.fixed(span.trace.high.bigEndian)
            $0.fixed(span.trace.low.bigEndian)
        }
        writer.message(2) { $0.fixed(span.id.bigEndian) }
        if !span.state.isEmpty { writer.text(3, span.state) }
        if let parent = span.parent { writer.message(4) { $0.fixed(parent.bigEndian) } }
        writer.text(5, span.name)
        writer.integer(6, UInt64(span.kind.rawValue))
        writer.fixed(7, span.start)
        writer.fixed(8, span.end)
        for (name, value) in span.attributes { writer.attribute(9, name, value) }
        guard let error = span.error else { return }
        writer.message(15) { status in
            status.text(2, error)
            // STATUS_CODE_ERROR
            status.integer(3, 2)
        }
    }

    /// Writes fields with numbers below 16.
    private struct Writer {
        private(set) var bytes: [UInt8] = []

        mutating func message(_ field: UInt8, _ content: (inout Writer) -> Void) {
            // Most messages are so short that their size takes one byte.
            bytes.append(field << 3 | 2)
            bytes.append(0)
            let start = bytes.count
            content(&self)
            let size = bytes.count - start
            guard size >= 0x80 else {
                bytes[start - 1] = UInt8(size)
                return
            }
            var prefix = Writer()
            prefix.varint(UInt64(size))
            bytes.replaceSubrange(start - 1..<start, with: prefix.bytes)
        }

        /// A `KeyValue` with its `AnyValue`.
        mutating func attribute(_ field: UInt8, _ name: String, _ value: FinishedSpan.Value) {
            message(field) { pair in
                pair.text(1, name)
                pair.message(2) { any in
                    switch value {
                    case .text(let text): any.text(1, text)
                    case .boolean(let value): any.integer(2, value ? 1 : 0)
                    case .integer(let number): any.integer(3, UInt64(bitPattern: number))
                    case .number(let number): any.fixed(4, number.bitPattern)
                    }
                }
            }
        }

        mutating func text(_ field: UInt8, _ text: String) {
            bytes.append(field << 3 | 2)
            varint(UInt64(text.utf8.count))
            bytes.append(contentsOf: text.utf8)
        }

        mutating func integer(_ field: UInt8, _ value: UInt64) {
            bytes.append(field << 3)
            varint(value)
        }

        mutating func fixed(_ field: UInt8, _ value: UInt64) {
            bytes.append(field << 3 | 1)
            fixed(value.littleEndian)
        }

        /// The bytes as they are in memory.
        mutating func fixed(_ value: UInt64) {
            withUnsafeBytes(of: value) { bytes.append(contentsOf: $0) }
        }

        private mutating func varint(_ value: UInt64) {
            var rest = value
            while rest >= 0x80 {
                bytes.append(UInt8(truncatingIfNeeded: rest) | 0x80)
                rest >>= 7
            }
            bytes.append(UInt8(rest))
        }
    }
}
