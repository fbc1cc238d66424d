/// Makes the names of labels from the keys of attributes.
struct LabelNamer: ~Copyable {
    private let escapes: Bool
    private let sanitizesLeadingUnderscores: Bool
    private let preservesMultipleUnderscores: Bool
    private var escaped = ByteBuffer()

    init(_ options: OTLPOptions) {
        escapes = options.translationStrategy.escapes
        sanitizesLeadingUnderscores = options.sanitizesLeadingUnderscores
        preservesMultipleUnderscores = options.preservesMultipleUnderscores
    }

    /// - Returns: `key` itself if names are not escaped; otherwise the escaped name, which is stored in `arena`.
    mutating func name(of key: Bytes, in arena: inout TextArena) throws(Fault) -> Bytes {
        guard !key.isEmpty else { throw .refused(.invalidAttributeName(key)) }
        guard escapes else { return key }
        // Some names need a prefix: `key_` if the name begins with a digit, or `key` if its leading underscore is
        // sanitised. Always start the buffer with `key_`, so that adding a prefix does not move the name. For a name
        // that needs no prefix, the result omits these four bytes.
        escaped.removeAll()
        escaped.append(literal: "key_")
        let start = escaped.count
        escape(key)
        let name = Bytes(rebasing: escaped.bytes[start...])
        if name[0].isDigit { return arena.keep(escaped.bytes) }
        let hasOneUnderscore = name[0] == .underscore && (name.count == 1 || name[1] != .underscore)
        let isSanitized = hasOneUnderscore && sanitizesLeadingUnderscores
        guard name.contains(where: \.isLetterOrDigit) || (isSanitized && key.count == 1) else {
            throw .refused(.invalidAttributeName(key))
        }
        guard isSanitized else { return arena.keep(name) }
        for (index, byte) in Bytes("key").enumerated() {
            escaped.replace(at: index + 1, with: byte)
        }
        return arena.keep(Bytes(rebasing: escaped.bytes[1...]))
    }

    private mutating func escape(_ key: Bytes) {
        let frame = Bytes("__")
        let isReserved =
            key.count >= 4 && key.starts(with: frame) && key.suffix(2).elementsEqual(frame)
        guard isReserved else { return appendEscaped(key) }
        escaped.append(frame)
        appendEscaped(Bytes(rebasing: key[2..<key.count - 2]))
        escaped.append(frame)
    }

    /// Appends the text, replacing characters other than ASCII letters and digits with underscores.
    private mutating func appendEscaped(_ text: Bytes) {
        var previous = UInt8(ascii: "a")
        for byte in text {
            defer { previous = byte }
            if byte.isLetterOrDigit {
                escaped.append(byte)
            } else if previous.isLetterOrDigit
                || (preservesMultipleUnderscores && !(byte.continuesCharacter && previous >= 0x80))
            {
                escaped.append(.underscore)
            }
        }
    }
}
