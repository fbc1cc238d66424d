internal import JSONCoding
internal import MetricsModel

/// The attributes of a resource, a scope, a point or an exemplar, with their values as text.
///
/// They are in the order in which they were sent.
struct AttributeList: ~Copyable {
    struct Attribute {
        var key: Bytes
        var value: Bytes
    }

    private let limit: Int
    /// The attributes, valid until ``removeAll()``.
    private(set) var items: [Attribute] = []
    /// The storage for the text form of values that were not sent as strings.
    private var texts = TextArena()

    /// - Parameter limit: The maximum number of attributes.
    init(limit: Int) { self.limit = limit }

    @inline(__always)
    mutating func removeAll() {
        items.removeAll(keepingCapacity: true)
        texts.removeAll()
    }

    /// Adds a `KeyValue` message.
    @inline(__always)
    mutating func add(_ message: Message, budget: inout WorkBudget) throws(Fault) {
        guard items.count < limit else { throw .refused(.tooManyAttributes(limit: limit)) }
        if let attribute = Self.shortString(in: message.rest) {
            items.append(attribute)
        } else {
            try addInAnyForm(message, budget: &budget)
        }
    }

    /// The value of the first attribute whose key is `key`.
    func value(of key: StaticString) -> Bytes? { items.first { $0.key.equals(key) }?.value }

    /// Reads an attribute on a fast path if it has the common form: a key followed by a string value, with each length
    /// encoded in one byte.
    @inline(__always)
    private static func shortString(in message: Bytes) -> Attribute? {
        guard let bytes = message.baseAddress, message.count >= 6, message.count < 0x80 else {
            return nil
        }
        let keySize = Int(bytes[1])
        let valueSize = message.count &- keySize &- 6
        guard bytes[0] == 0x0a, valueSize >= 0 else { return nil }
        let value = bytes + 2 + keySize
        guard value[0] == 0x12, Int(value[1]) == valueSize &+ 2, value[2] == 0x0a,
            Int(value[3]) == valueSize
        else { return nil }
        return Attribute(
            key: Bytes(start: bytes + 2, count: keySize),
            value: Bytes(start: value + 4, count: valueSize)
        )
    }

    @inline(never)
    private mutating func addInAnyForm(_ message: Message, budget: inout WorkBudget) throws(Fault) {
        let (key, value) = try AttributeValue.keyAndValue(of: message)
        items.append(Attribute(key: key, value: try text(of: value, key: key, budget: &budget)))
    }

    private mutating func text(
        of value: AttributeValue,
        key: Bytes,
        budget: inout WorkBudget
    ) throws(Fault) -> Bytes {
        switch value {
        case .none: return .empty
        case .string(let text): return text
        case .boolean(let isTrue): return isTrue ? Bytes("true") : Bytes("false")
        case .integer(let integer): return keep(integer)
        case .double(let number):
            try budget.spend(WorkBudget.ofFormatting)
            return texts.keep(string: AttributeValue.text(of: number))
        case .bytes(let bytes): return texts.keep(string: AttributeValue.base64(of: bytes))
        case .list(let content), .map(let content):
            guard content.size <= AttributeValue.maximumNestedSize else {
                throw .refused(.valueTooLarge(key: key))
            }
            try budget.spend(WorkBudget.ofNestedByte * content.size)
            return texts.keep(
                string: try value.json(key: key, depth: 0)?.text(escaping: Self.endsLine) ?? ""
            )
        }
    }

    private mutating func keep(_ integer: Int64) -> Bytes {
        withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 20) { digits in
            var (rest, start) = (integer.magnitude, digits.count)
            repeat {
                start -= 1
                digits[start] = UInt8(ascii: "0") + UInt8(rest % 10)
                rest /= 10
            } while rest > 0
            if integer < 0 {
                start -= 1
                digits[start] = UInt8(ascii: "-")
            }
            return texts.keep(Bytes(rebasing: digits[start...]))
        }
    }

    /// Whether the character is a Unicode line or paragraph separator; Go's JSON encoder escapes these characters,
    /// although JSON does not require it.
    private static func endsLine(_ scalar: Unicode.Scalar) -> Bool {
        scalar == "\u{2028}" || scalar == "\u{2029}"
    }
}
