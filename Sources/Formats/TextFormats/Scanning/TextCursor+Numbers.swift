/// Number parsing; a function that returns nil leaves the position unchanged.
extension TextCursor {
    /// The NaN that Prometheus stores for the text `NaN`.
    static var ordinaryNaN: Double { Double(bitPattern: 0x7ff8_0000_0000_0001) }

    /// The number of decimal digits that always fit into 64 bits.
    private static var exactDigits: Int { 19 }

    /// A whole number with an optional sign; nil if there is none or it does not fit.
    @inline(__always)
    mutating func takeInteger() -> Int64? {
        var cursor = self
        let isNegative = cursor.takeSign()
        var magnitude: UInt64 = 0
        let count = cursor.takeDigits(into: &magnitude)
        guard count > 0, count <= Self.exactDigits,
            magnitude <= UInt64(Int64.max) + (isNegative ? 1 : 0)
        else { return nil }
        position = cursor.position
        return Int64(truncatingIfNeeded: isNegative ? 0 &- magnitude : magnitude)
    }

    /// Reads seconds, with optional decimals or an exponent, and returns whole milliseconds.
    ///
    /// A number with 1 to 15 digits before the decimal point and no exponent is truncated to milliseconds. Any other
    /// number is parsed as a float and rounded to the nearest millisecond.
    @inline(__always)
    mutating func takeSeconds() -> Int64? {
        var cursor = self
        let isNegative = cursor.takeSign()
        var whole: UInt64 = 0
        let count = cursor.takeDigits(into: &whole)
        var milliseconds = Int64(truncatingIfNeeded: whole &* 1000)
        if cursor.take(".") {
            var weight: Int64 = 100
            for digit in cursor.take(while: \.isDigit) {
                milliseconds &+= Int64(digit &- 0x30) &* weight
                weight /= 10
            }
        }
        guard (1...15).contains(count), cursor.next | 0x20 != UInt8(ascii: "e") else {
            return takeUnusualSeconds()
        }
        position = cursor.position
        return isNegative ? -milliseconds : milliseconds
    }

    /// Reads a decimal number as the nearest float, or `NaN`, `Inf` or `Infinity` in any letter case.
    ///
    /// Returns nil if the number is too large.
    @inline(__always)
    mutating func takeFloat() -> Double? {
        var cursor = self
        let isNegative = cursor.takeSign()
        let start = cursor.position
        var (digits, exponent): (UInt64, Int) = (0, 0)
        var count = cursor.takeDigits(into: &digits)
        if cursor.take(".") {
            // Leading zeros after the decimal point do not count as significant digits.
            let zeros = count == 1 && digits == 0 ? cursor.take { $0 == 0x30 }.count : 0
            let decimals = cursor.takeDigits(into: &digits)
            count &+= decimals
            exponent = -(zeros &+ decimals)
        }
        guard count > 0 else { return takeSpecialFloat() }
        if cursor.take("e") || cursor.take("E") {
            guard let power = cursor.takeInteger() else { return nil }
            exponent &+= Int(max(-1 << 40, min(power, 1 << 40)))
        }
        let exact = count <= Self.exactDigits ? Self.float(digits, timesTenTo: exponent) : nil
        guard let magnitude = exact ?? Self.anyFloat(cursor.bytes(from: start)) else { return nil }
        position = cursor.position
        return isNegative ? -magnitude : magnitude
    }

    /// - Returns: Whether the sign that was skipped is a minus.
    @inline(__always)
    private mutating func takeSign() -> Bool { !take("+") && take("-") }

    /// Accumulates decimal digits into `number`, wrapping on overflow, and returns the count of digits.
    @inline(__always)
    private mutating func takeDigits(into number: inout UInt64) -> Int {
        var (index, result) = (position, number)
        while index < text.count, text[index].isDigit {
            result = result &* 10 &+ UInt64(text[index] &- 0x30)
            index &+= 1
        }
        defer { (position, number) = (index, result) }
        return index &- position
    }

    @inline(never)
    private mutating func takeUnusualSeconds() -> Int64? {
        var cursor = self
        guard let seconds = cursor.takeFloat(),
            let milliseconds = Int64(exactly: (seconds * 1000).rounded())
        else { return nil }
        position = cursor.position
        return milliseconds
    }

    @inline(never)
    private mutating func takeSpecialFloat() -> Double? {
        var cursor = self
        let isNegative = cursor.takeSign()
        let word = cursor.take { ($0 | 0x20) &- 0x61 < 26 }
        func spells(_ name: StaticString) -> Bool {
            word.elementsEqual(TextBytes(name)) { $0 | 0x20 == $1 }
        }
        guard spells("nan") || spells("inf") || spells("infinity") else { return nil }
        position = cursor.position
        return spells("nan") ? Self.ordinaryNaN : isNegative ? -.infinity : .infinity
    }

    @inline(never)
    private static func anyFloat(_ text: TextBytes) -> Double? {
        Double(text.string).flatMap { $0.isFinite ? $0 : nil }
    }

    /// The float nearest to `digits` × 10^`exponent`; nil if 5^|`exponent`| does not fit into 64 bits.
    ///
    /// The function multiplies or divides `digits` by that power of five, and keeps 63 or more bits of the result. If
    /// the result is inexact, its lowest bit is set, so that the conversion to 53 bits rounds as it would round the
    /// exact number.
    @inline(__always)
    private static func float(_ digits: UInt64, timesTenTo exponent: Int) -> Double? {
        guard exponent != 0, digits != 0 else { return Double(digits) }
        guard exponent.magnitude < powersOfFive.count else { return nil }
        let power = powersOfFive[abs(exponent)]
        let (leftShift, rightShift) = (digits.leadingZeroBitCount, power.leadingZeroBitCount)
        let (left, right) = (digits &<< leftShift, power &<< rightShift)
        let (high, rest, scale): (UInt64, UInt64, Int)
        if exponent > 0 {
            (high, rest) = left.multipliedFullWidth(by: right)
            scale = exponent &+ 64 &- leftShift &- rightShift
        } else {
            (high, rest) = right.dividingFullWidth((left >> 1, left << 63))
            scale = exponent &- 63 &- leftShift &+ rightShift
        }
        return Double(high | min(rest, 1)) * Double(bitPattern: UInt64(1023 &+ scale) << 52)
    }

    private static let powersOfFive: [UInt64] = (0...27).map {
        repeatElement(5, count: $0).reduce(1, *)
    }
}
