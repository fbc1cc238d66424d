/// Parses numbers in the syntax of Go's `strconv`.
enum NumberSyntax {
    /// Parses an integer literal of a template, which may contain underscores: decimal, `0x1F`, `0b11`, `0o17` or
    /// `017`.
    static func integer(_ text: some StringProtocol) -> Int? {
        guard text.utf8.allSatisfy(UTF8.isASCII) else { return nil }
        var digits = Substring(text)
        var sign = ""
        if let first = digits.first, first == "+" || first == "-" {
            sign = String(first)
            digits.removeFirst()
        }
        var radix = 10
        if digits.count > 1, digits.first == "0" {
            switch digits.dropFirst().first {
            case "x", "X": radix = 16
            case "b", "B": radix = 2
            case "o", "O": radix = 8
            default:
                radix = 8
                return number(sign, digits.dropFirst(), radix)
            }
            digits = digits.dropFirst(2)
        }
        return number(sign, digits, radix)
    }

    private static func number(_ sign: String, _ digits: Substring, _ radix: Int) -> Int? {
        let plain = digits.filter { $0 != "_" }
        guard plain.utf8.first.map({ $0 != UInt8(ascii: "+") && $0 != UInt8(ascii: "-") }) == true
        else { return nil }
        return Int(sign + plain, radix: radix)
    }

    /// A decimal float, a hexadecimal one such as `0x10p0`, or `inf`, `infinity` and `nan` in any case.
    ///
    /// - Returns: Infinity for a number that is too large, and nil for a text that is not a number.
    static func float(_ text: some StringProtocol) -> Double? {
        guard text.utf8.allSatisfy(UTF8.isASCII) else { return nil }
        var digits = Substring(text)
        let isNegative = digits.first == "-"
        if isNegative || digits.first == "+" { digits.removeFirst() }
        let magnitude: Double
        switch digits.lowercased() {
        case "inf", "infinity": magnitude = .infinity
        case "nan": magnitude = .nan
        default:
            guard let first = digits.utf8.first, first < 0x3A, first != UInt8(ascii: "+"),
                first != UInt8(ascii: "-")
            else { return nil }
            let isHexadecimal = digits.lowercased().hasPrefix("0x")
            guard !isHexadecimal || digits.lowercased().contains("p"), digits.last != "_",
                let value = Double(digits.filter { $0 != "_" })
            else { return nil }
            magnitude = value
        }
        return isNegative ? -magnitude : magnitude
    }
}
