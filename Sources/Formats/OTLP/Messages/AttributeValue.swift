internal import JSONCoding
internal import MetricsModel

/// An `AnyValue` message.
enum AttributeValue {
    case none
    case string(Bytes)
    case boolean(Bool)
    case integer(Int64)
    case double(Double)
    case bytes(Bytes)
    case list(Message)
    case map(Message)

    /// The maximum nesting depth of lists and maps.
    static let maximumDepth = 16
    /// The maximum protobuf size in bytes of a list or map value; the limits on label sizes are far lower.
    static let maximumNestedSize = 1 << 18

    @inline(__always)
    init(_ message: Message) throws(Fault) {
        self = .none
        var message = message
        while let field = try message.nextField() {
            switch field {
            case 1: self = .string(try message.bytes())
            case 2: self = .boolean(try message.varint() != 0)
            case 3: self = .integer(Int64(bitPattern: try message.varint()))
            case 4: self = .double(try message.double())
            case 5: self = .list(try message.message())
            case 6: self = .map(try message.message())
            case 7: self = .bytes(try message.bytes())
            default: try message.skip()
            }
        }
    }

    /// Reads a `KeyValue` message.
    @inline(__always)
    static func keyAndValue(of message: Message) throws(Fault) -> (Bytes, AttributeValue) {
        var message = message
        var (key, value) = (Bytes.empty, AttributeValue.none)
        while let field = try message.nextField() {
            switch field {
            case 1: key = try message.bytes()
            case 2: value = try AttributeValue(message.message())
            default: try message.skip()
            }
        }
        return (key, value)
    }

    /// A number as JavaScript writes it.
    static func text(of number: Double) -> String {
        guard !number.isInfinite else { return number < 0 ? "-Infinity" : "Infinity" }
        let text = FloatText.api(number)
        // Remove the leading zero of a one-digit exponent; only negative exponents can have one digit here.
        guard text.utf8.dropLast().suffix(3).elementsEqual("e-0".utf8) else { return text }
        return String(text.dropLast(2) + text.suffix(1))
    }

    static func base64(of bytes: Bytes) -> String {
        Base64.encode(Array(bytes))
    }

    /// Converts the value to JSON with map members sorted by name; nil if it has a number that JSON cannot represent.
    ///
    /// - Parameter key: The key of the attribute, for errors.
    func json(key: Bytes, depth: Int) throws(Fault) -> JSON? {
        switch self {
        case .none: return .null
        case .string(let text): return .string(text.string)
        case .boolean(let isTrue): return .boolean(isTrue)
        case .integer(let integer): return .integer(integer)
        case .double(let number): return number.isFinite ? .verbatim(Self.text(of: number)) : nil
        case .bytes(let bytes): return .string(Self.base64(of: bytes))
        case .list(let content):
            var elements: [JSON] = []
            for item in try Self.items(of: content, key: key, depth: depth) {
                guard let json = try AttributeValue(item).json(key: key, depth: depth + 1) else {
                    return nil
                }
                elements.append(json)
            }
            return .array(elements)
        case .map(let content):
            var members: [ByteString: JSON] = [:]
            for item in try Self.items(of: content, key: key, depth: depth) {
                let (name, value) = try Self.keyAndValue(of: item)
                guard let json = try value.json(key: key, depth: depth + 1) else { return nil }
                members[ByteString(name.string)] = json
            }
            return JSON(
                members: members.sorted { $0.key < $1.key }.map { ($0.key.string, $0.value) }
            )
        }
    }

    private static func items(
        of content: Message,
        key: Bytes,
        depth: Int
    ) throws(Fault) -> [Message] {
        guard depth < maximumDepth else { throw .refused(.valueTooDeep(key: key)) }
        var content = content
        var items: [Message] = []
        while let field = try content.nextField() {
            if field == 1 { items.append(try content.message()) } else { try content.skip() }
        }
        return items
    }
}
