/// Decodes escaped label names in URL paths.
///
/// An escaped name starts with `U__`. In the rest, `__` stands for an underscore, and a hexadecimal code point between
/// underscores stands for that character. For example, `U__a_2e_b` means `a.b`.
enum EscapedLabelName {
    /// Returns the label name with its escapes decoded; nil if an escape is invalid.
    ///
    /// A name without the prefix `U__` is returned unchanged.
    static func unescape(_ text: String) -> String? {
        guard text.hasPrefix("U__") else { return text }
        var name = String.UnicodeScalarView()
        var rest = text.unicodeScalars.dropFirst(3)
        while let scalar = rest.popFirst() {
            guard scalar == "_" else {
                name.append(scalar)
                continue
            }
            if rest.first == "_" {
                rest = rest.dropFirst()
                name.append("_")
                continue
            }
            let digits = rest.prefix { $0 != "_" }
            rest = rest.dropFirst(digits.count)
            guard rest.popFirst() == "_", digits.count <= 6,
                digits.allSatisfy(\.properties.isASCIIHexDigit),
                let code = UInt32(String(digits), radix: 16), let decoded = Unicode.Scalar(code)
            else { return nil }
            name.append(decoded)
        }
        return String(name)
    }
}
