/// Conversions of scalars to typed values, following the rules of Go's YAML library.
extension YAMLNode {
    /// Whether this is `null`, `~` or nothing, without quotes.
    package var isNull: Bool {
        guard case .scalar(let text, .plain) = content else { return false }
        return Self.isSpellingOfNull(text)
    }

    /// Whether a text would be null without its quotes.
    package static func isSpellingOfNull(_ text: String) -> Bool {
        switch text {
        case "", "~", "null", "Null", "NULL": true
        default: false
        }
    }

    /// The text of a scalar as it is written; empty for null, and nil for lists and mappings.
    package var text: String? {
        guard case .scalar(let text, _) = content else { return nil }
        return isNull ? "" : text
    }

    /// The value as a Boolean; nil if it is not one of the accepted words.
    ///
    /// `true`, `yes`, `y` and `on` are true, and their opposites are false. Letter case is ignored.
    package var boolean: Bool? {
        switch text?.lowercased() {
        case "true", "yes", "y", "on": true
        case "false", "no", "n", "off": false
        default: nil
        }
    }

    /// A whole number such as `1_500_000`, `-0x1F`, `0o17` or `0b11`; nil for other values, and if it is too large.
    ///
    /// Unlike in Go, a leading zero does not make it octal: `010` is ten, as in YAML 1.2.
    package var integer: Int? {
        guard let numeral else { return nil }
        let sign = numeral.prefix { $0 == "-" || $0 == "+" }
        let rest = numeral.dropFirst(sign.count)
        let radix: Int
        switch rest.prefix(2).lowercased() {
        case "0x": radix = 16
        case "0o": radix = 8
        case "0b": radix = 2
        default: return Int(numeral)
        }
        let digits = rest.dropFirst(2)
        guard digits.first?.isHexDigit == true else { return nil }
        return Int(String(sign) + digits, radix: radix)
    }

    /// Any number, also `1_000.5`, `1e6`, `.inf` and `.nan`; nil for other values.
    package var number: Double? {
        if let integer { return Double(integer) }
        guard let numeral else { return nil }
        switch numeral.lowercased() {
        case ".inf", "+.inf": return .infinity
        case "-.inf": return -.infinity
        case ".nan": return .nan
        default: return Double(numeral)
        }
    }

    /// The text without the underscores that group digits.
    private var numeral: String? {
        guard let text, text.utf8.first != UInt8(ascii: "_") else { return nil }
        return String(decoding: text.utf8.filter { $0 != UInt8(ascii: "_") }, as: UTF8.self)
    }
}
