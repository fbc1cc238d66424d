internal import MetricsModel
internal import RemoteWrite

/// Transcodes a JSON request to protobuf in one pass, so that both encodings share one translator.
///
/// Names may be in camel case or snake case, and numbers may be strings. Members that are unknown or `null` are
/// skipped.
///
/// The transcoder does not use `MessageWriter`, which moves the content of a nested message if its length needs more
/// than one byte. A large request would then be copied once for each level of nesting. Lengths of nested messages have
/// a fixed size here, so they are filled in without moving anything.
struct JSONTranscoder: ~Copyable {
    typealias Failure = WriteRequestError

    /// The maximum nesting depth of objects and lists, which is enough for the deepest allowed attribute value.
    static let maximumDepth = 100
    /// The size in bytes of a length prefix, which is reserved before the length is known.
    private static let lengthSize = 5

    private(set) var output = ByteBuffer()
    /// A warning about the first member that was skipped because its name has the wrong letter case.
    private(set) var warning: String?
    private var scanner: JSONScanner
    private let maximumSize: Int
    private var camelCase = ByteBuffer()

    /// - Parameter maximumSize: The maximum size of the protobuf, in bytes.
    init(_ json: UnsafeRawBufferPointer, maximumSize: Int) {
        scanner = JSONScanner(json.assumingMemoryBound(to: UInt8.self))
        self.maximumSize = maximumSize
    }

    /// Transcodes the whole body into ``output``; an empty body is an empty request.
    mutating func run() throws(Failure) {
        guard scanner.peek() != nil else { return }
        try object(JSONSchema.request.fields, depth: 0)
        guard scanner.peek() == nil else { throw scanner.failure(expected: "its end") }
    }

    private mutating func object(_ fields: [JSONSchema.Field], depth: Int) throws(Failure) {
        try begin("{", depth: depth)
        guard !scanner.take("}") else { return }
        repeat {
            let field = field(named: try scanner.string(), among: fields)
            try scanner.require(":")
            guard let field, scanner.peek() != UInt8(ascii: "n") else {
                try skipValue(depth: depth + 1)
                continue
            }
            if field.isRepeated {
                try list(of: field, depth: depth + 1)
            } else {
                try write(field, depth: depth + 1)
            }
        } while scanner.take(",")
        try scanner.require("}")
    }

    private mutating func list(of field: JSONSchema.Field?, depth: Int) throws(Failure) {
        try begin("[", depth: depth)
        guard !scanner.take("]") else { return }
        repeat {
            if let field {
                try write(field, depth: depth + 1)
            } else {
                try skipValue(depth: depth + 1)
            }
        } while scanner.take(",")
        try scanner.require("]")
    }

    private mutating func begin(_ bracket: Unicode.Scalar, depth: Int) throws(Failure) {
        guard depth < Self.maximumDepth else {
            throw scanner.failure(expected: "at most \(Self.maximumDepth) levels")
        }
        try scanner.require(bracket)
    }

    private mutating func field(
        named name: Bytes,
        among fields: [JSONSchema.Field]
    ) -> JSONSchema.Field? {
        if let field = fields.first(where: { name.equals($0.name) }) { return field }
        guard name.contains(.underscore) else {
            if warning == nil { noteMisspelling(name, among: fields) }
            return nil
        }
        camelCase.removeAll()
        for (index, byte) in name.enumerated() where byte != .underscore {
            camelCase.append(index > 0 && name[index - 1] == .underscore ? byte & ~0x20 : byte)
        }
        let converted = camelCase.bytes
        return fields.first { converted.equals($0.name) }
    }

    private mutating func noteMisspelling(_ name: Bytes, among fields: [JSONSchema.Field]) {
        for field in fields
        where name.elementsEqual(Bytes(field.name), by: { $0 | 0x20 == $1 | 0x20 }) {
            warning = "the member \(name.quoted) is left out; its name is spelt \(field.name)"
        }
    }

    private mutating func skipValue(depth: Int) throws(Failure) {
        switch scanner.peek() {
        case UInt8(ascii: "{"): try object([], depth: depth)
        case UInt8(ascii: "["): try list(of: nil, depth: depth)
        case UInt8(ascii: "\""): _ = try scanner.string()
        default:
            if scanner.take(word: "true") || scanner.take(word: "false")
                || scanner.take(word: "null")
            {
                return
            }
            guard try !scanner.numberText().isEmpty else {
                throw scanner.failure(expected: "a value")
            }
        }
    }

    /// Writes the next value as one field.
    private mutating func write(_ field: JSONSchema.Field, depth: Int) throws(Failure) {
        _ = scanner.peek()
        let start = scanner.position
        guard try writeIfValid(field, depth: depth) else {
            throw scanner.failure(
                expected: "a value of the type \(field.kind) for \(field.name)",
                at: start
            )
        }
        guard output.count <= maximumSize else {
            throw .tooLarge("request has more than \(maximumSize) bytes as protobuf")
        }
    }

    private mutating func writeIfValid(
        _ field: JSONSchema.Field,
        depth: Int
    ) throws(Failure) -> Bool {
        switch field.kind {
        case .message(let schema):
            let start = beginContent(of: field)
            try object(schema.fields, depth: depth)
            endContent(from: start)
        case .string:
            let text = try scanner.string()
            output.appendVarint(field.number << 3 | 2)
            output.appendVarint(UInt64(text.count))
            output.append(text)
        case .base64, .hex:
            let (text, start) = (try scanner.string(), beginContent(of: field))
            defer { endContent(from: start) }
            if case .hex = field.kind { return output.append(decodingHex: text) }
            return output.append(decodingBase64: text)
        case .double, .fixed64, .sfixed64:
            guard let bits = try bits(of: field.kind) else { return false }
            output.appendVarint(field.number << 3 | 1)
            output.appendFixed(bits)
        case .bool, .uint64, .int64, .sint32, .temporality:
            guard let bits = try bits(of: field.kind) else { return false }
            output.appendVarint(field.number << 3)
            output.appendVarint(bits)
        }
        return true
    }

    /// Reads the next JSON value, and returns the integer or bit pattern that protobuf stores for it in a field of
    /// `kind`.
    ///
    /// - Returns: nil if the value is not valid for `kind`, or is out of range.
    private mutating func bits(of kind: JSONSchema.Kind) throws(Failure) -> UInt64? {
        if case .bool = kind {
            return scanner.take(word: "true") ? 1 : scanner.take(word: "false") ? 0 : nil
        }
        let text = try scanner.numberText()
        switch kind {
        case .double: return text.double?.bitPattern
        case .int64, .sfixed64:
            return text.integer.flatMap { Int64(exactly: $0) }.map { UInt64(bitPattern: $0) }
        case .sint32:
            return text.integer.flatMap { Int32(exactly: $0) }.map { ZigZag.encode(Int64($0)) }
        case .temporality where text.equals("AGGREGATION_TEMPORALITY_UNSPECIFIED"): return 0
        case .temporality where text.equals("AGGREGATION_TEMPORALITY_DELTA"): return 1
        case .temporality where text.equals("AGGREGATION_TEMPORALITY_CUMULATIVE"): return 2
        default: return text.integer.flatMap { UInt64(exactly: $0) }
        }
    }

    /// Writes the tag and room for the length, and returns where the content begins.
    private mutating func beginContent(of field: JSONSchema.Field) -> Int {
        output.appendVarint(field.number << 3 | 2)
        for _ in 0..<Self.lengthSize { output.append(0) }
        return output.count
    }

    private mutating func endContent(from start: Int) {
        let length = output.count - start
        for index in 0..<Self.lengthSize {
            let group = UInt8(length >> (7 * index) & 0x7f)
            output.replace(
                at: start - Self.lengthSize + index,
                with: index < Self.lengthSize - 1 ? group | 0x80 : group
            )
        }
    }
}
