extension String {
    /// The text as a JSON string, with quotes around it.
    ///
    /// - Parameter isUnsafe: Selects additional characters to escape. Quotes, backslashes and control characters below
    ///   U+0020 are always escaped, as JSON requires.
    package func jsonQuoted(
        escaping isUnsafe: (Unicode.Scalar) -> Bool = { _ in false }
    ) -> String {
        var result = "\""
        for scalar in unicodeScalars {
            switch scalar {
            case "\"": result += "\\\""
            case "\\": result += "\\\\"
            case "\n": result += "\\n"
            case "\r": result += "\\r"
            case "\t": result += "\\t"
            case _ where scalar.value < 0x20 || isUnsafe(scalar):
                for unit in String(scalar).utf16 {
                    let digits = String(unit, radix: 16)
                    result += "\\u" + String(repeating: "0", count: 4 - digits.count) + digits
                }
            default: result.unicodeScalars.append(scalar)
            }
        }
        return result + "\""
    }
}
