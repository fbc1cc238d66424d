/// A field of an OTLP message, which can be written as protobuf and as JSON.
package struct OTLPField: Sendable {
    package enum Value: Sendable {
        /// Without characters that JSON has to escape.
        case string(String)
        case bool(Bool)
        case varint(UInt64)
        case signed(Int64)
        case fixed(UInt64)
        /// Finite.
        case double(Double)
        case message([OTLPField])
        /// Packed in protobuf if its items are numbers.
        case list([Value])
    }

    private let name: String
    private let number: Int
    private let value: Value

    package init(_ name: String, _ number: Int, _ value: Value) {
        (self.name, self.number, self.value) = (name, number, value)
    }

    package init(_ name: String, _ number: Int, messages: [[OTLPField]]) {
        self.init(name, number, .list(messages.map(Value.message)))
    }

    package static func protobuf(_ message: [OTLPField]) -> [UInt8] {
        var writer = WireWriter()
        for field in message { write(field.value, as: field.number, to: &writer) }
        return writer.bytes
    }

    package static func json(_ message: [OTLPField]) -> [UInt8] {
        Array(text(.message(message)).utf8)
    }

    private static func write(_ value: Value, as number: Int, to writer: inout WireWriter) {
        switch value {
        case .string(let text): writer.message(number, Array(text.utf8))
        case .bool(let isTrue): writer.number(number, isTrue ? 1 : 0)
        case .varint(let integer): writer.number(number, integer)
        case .signed(let integer): writer.signed(number, integer)
        case .fixed(let bits): writer.double(number, Double(bitPattern: bits))
        case .double(let double): writer.double(number, double)
        case .message(let fields): writer.message(number, protobuf(fields))
        case .list(let items):
            var packed: [UInt8] = []
            for item in items {
                guard case .message = item else {
                    // The field without its tag.
                    packed += protobuf([OTLPField("", 1, item)]).dropFirst()
                    continue
                }
                write(item, as: number, to: &writer)
            }
            if !packed.isEmpty { writer.message(number, packed) }
        }
    }

    private static func text(_ value: Value) -> String {
        switch value {
        case .string(let text): "\"\(text)\""
        case .bool(let isTrue): "\(isTrue)"
        case .varint(let integer), .fixed(let integer): "\"\(integer)\""
        case .signed(let integer): "\(integer)"
        case .double(let double): "\(double)"
        case .message(let fields):
            "{" + fields.map { "\"\($0.name)\":" + text($0.value) }.joined(separator: ",") + "}"
        case .list(let items): "[" + items.map(text).joined(separator: ",") + "]"
        }
    }
}
