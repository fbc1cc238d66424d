internal import Glibc

/// Formats floats for responses, messages and labels.
package enum FloatText {
    /// The shortest decimal that parses back to the same float, without an exponent: `100000`, `0.000001`, `NaN`,
    /// `+Inf`.
    package static func plain(_ value: Double) -> String {
        if let special = special(value) { return special }
        // Most values in labels are small whole numbers. Format them as integers, which avoids the search for the
        // shortest decimal.
        if value.magnitude < 1e15, let whole = Int64(exactly: value),
            whole != 0 || value.sign == .plus
        {
            return String(whole)
        }
        let digits = Digits(value)
        return digits.sign + digits.plain
    }

    /// The shortest decimal that parses back to the same float, written with an exponent if the magnitude is below 1e-6
    /// or at least 1e21.
    ///
    /// The HTTP API uses this format.
    package static func api(_ value: Double) -> String {
        if let special = special(value) { return special }
        let digits = Digits(value)
        return digits.sign
            + ((-6..<21).contains(digits.exponent) ? digits.plain : digits.scientific)
    }

    /// The shortest decimal that parses back to the same float, written with an exponent if the magnitude is below 1e-4
    /// or at least 1e6, like Go's `%v` and `%g`.
    package static func general(_ value: Double) -> String {
        if let special = special(value) { return special }
        let digits = Digits(value)
        return digits.sign
            + ((-4..<6).contains(digits.exponent) ? digits.plain : digits.scientific)
    }

    /// The shortest decimal that parses back to the same float and does not look like an integer: `0.5`, `1.0`, `1e+06`
    /// (OpenMetrics).
    package static func openMetrics(_ value: Double) -> String {
        if let special = special(value) { return special }
        let digits = Digits(value)
        guard (-4..<6).contains(digits.exponent) else { return digits.sign + digits.scientific }
        let text = digits.plain
        return digits.sign + (text.utf8.contains(UInt8(ascii: ".")) ? text : text + ".0")
    }

    /// Six decimals, like `%f`.
    package static func fixed(_ value: Double) -> String {
        special(value) ?? formatted("%f", value)
    }

    /// Two significant digits, like `%.2g`.
    package static func twoDigits(_ value: Double) -> String {
        special(value) ?? formatted("%.2g", value)
    }

    private static func special(_ value: Double) -> String? {
        if value.isNaN { return "NaN" }
        return value.isInfinite ? (value < 0 ? "-Inf" : "+Inf") : nil
    }

    private static func formatted(_ format: String, _ value: Double) -> String {
        // The longest finite float has 309 digits before the point.
        withUnsafeTemporaryAllocation(of: CChar.self, capacity: 400) { buffer in
            let length = withVaList([value]) {
                vsnprintf(buffer.baseAddress, buffer.count, format, $0)
            }
            return String(
                decoding: buffer.prefix(max(0, Int(length))).lazy.map(UInt8.init(bitPattern:)),
                as: UTF8.self
            )
        }
    }

    /// The shortest sequence of decimal digits that parses back to a given finite float.
    private struct Digits {
        let sign: String
        /// The digits without leading or trailing zeros; the number zero has the single digit 0.
        let digits: [UInt8]
        /// The power of ten of the first digit.
        let exponent: Int

        init(_ value: Double) {
            sign = value.sign == .minus ? "-" : ""
            var digits: [UInt8] = []
            var exponent = 0
            var pointPosition: Int?
            // Swift's `description` is the shortest decimal that parses back to the same float, such as 12.5, 5e-324 or
            // 1e+16.
            var text = value.magnitude.description.utf8[...]
            while let byte = text.popFirst() {
                if byte == UInt8(ascii: ".") {
                    pointPosition = digits.count
                } else if byte == UInt8(ascii: "e") {
                    exponent = Int(Substring(text)) ?? 0
                    break
                } else {
                    digits.append(byte)
                }
            }
            exponent += (pointPosition ?? digits.count) - 1
            let leading = digits.prefix { $0 == UInt8(ascii: "0") }.count
            let dropped = min(leading, digits.count - 1)
            digits.removeFirst(dropped)
            exponent -= dropped
            while digits.count > 1, digits.last == UInt8(ascii: "0") { digits.removeLast() }
            self.digits = digits
            self.exponent = digits == [UInt8(ascii: "0")] ? 0 : exponent
        }

        var plain: String {
            if exponent < 0 {
                return "0." + String(repeating: "0", count: -exponent - 1) + text(digits)
            }
            let whole = exponent + 1
            guard digits.count > whole else {
                return text(digits) + String(repeating: "0", count: whole - digits.count)
            }
            return text(digits[..<whole]) + "." + text(digits[whole...])
        }

        var scientific: String {
            let fraction = digits.count > 1 ? "." + text(digits[1...]) : ""
            let power = exponent.magnitude < 10 ? "0\(exponent.magnitude)" : "\(exponent.magnitude)"
            return text(digits[..<1]) + fraction + (exponent < 0 ? "e-" : "e+") + power
        }

        private func text(_ digits: some Sequence<UInt8>) -> String {
            String(decoding: Array(digits), as: UTF8.self)
        }
    }
}
