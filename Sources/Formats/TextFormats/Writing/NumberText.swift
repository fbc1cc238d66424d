internal import MetricsModel

/// Formats timestamps and values into a buffer, which the caller must make large enough.
///
/// Formatting a point takes about 30 ns if its value is a whole number or a short decimal, and about 130 ns otherwise.
package struct NumberText {
    /// The maximum number of bytes that one point takes: 22 for the time, 26 for the value, and the punctuation.
    package static var maximumSize: Int { 64 }

    private let base: UnsafeMutablePointer<UInt8>
    package private(set) var count = 0

    package init(_ base: UnsafeMutablePointer<UInt8>) {
        self.base = base
    }

    /// Writes a point of a query's result as `[seconds,"value"]`, preceded by a comma unless it is the first point.
    package mutating func point(_ timestamp: Int64, _ value: Double) {
        if count > 0 { byte(UInt8(ascii: ",")) }
        byte(UInt8(ascii: "["))
        time(timestamp)
        byte(UInt8(ascii: ","))
        byte(UInt8(ascii: "\""))
        self.value(value)
        byte(UInt8(ascii: "\""))
        byte(UInt8(ascii: "]"))
    }

    /// Writes milliseconds as seconds, with three decimals unless all three are zero.
    mutating func time(_ milliseconds: Int64) {
        if milliseconds < 0 { byte(UInt8(ascii: "-")) }
        let magnitude = milliseconds.magnitude
        integer(magnitude / 1000)
        let fraction = magnitude % 1000
        guard fraction > 0 else { return }
        byte(UInt8(ascii: "."))
        decimals(fraction)
    }

    /// Writes the shortest decimal that is parsed back to the same value, or `NaN`, `+Inf` or `-Inf`.
    mutating func value(_ value: Double) {
        let magnitude = value.magnitude
        guard magnitude < 0x1p53 else { return text(FloatText.api(value)) }
        if value.sign == .minus { byte(UInt8(ascii: "-")) }
        let whole = magnitude.rounded(.towardZero)
        if whole == magnitude { return integer(UInt64(magnitude)) }
        // If rounding to three decimals does not change the value, its shortest form has at most three decimals and can
        // be written with integer arithmetic.
        let thousandths = (magnitude * 1000).rounded()
        if magnitude < 1e12, thousandths / 1000 == magnitude {
            let number = UInt64(thousandths)
            integer(number / 1000)
            byte(UInt8(ascii: "."))
            decimals(number % 1000)
            while base[count - 1] == UInt8(ascii: "0") { count -= 1 }
            return
        }
        // Below 1e-4, `description` uses an exponent, but the API needs plain digits.
        guard magnitude >= 1e-4 else { return text(FloatText.api(magnitude)) }
        text(magnitude.description)
    }

    private mutating func text(_ text: String) {
        var text = text
        text.withUTF8 { bytes in
            guard let source = bytes.baseAddress else { return }
            (base + count).update(from: source, count: bytes.count)
            count += bytes.count
        }
    }

    /// Writes a number below 1000 as three digits, with leading zeros.
    private mutating func decimals(_ number: UInt64) {
        byte(UInt8(ascii: "0") + UInt8(truncatingIfNeeded: number / 100))
        byte(UInt8(ascii: "0") + UInt8(truncatingIfNeeded: number / 10 % 10))
        byte(UInt8(ascii: "0") + UInt8(truncatingIfNeeded: number % 10))
    }

    mutating func integer(_ number: Int64) {
        if number < 0 { byte(UInt8(ascii: "-")) }
        integer(number.magnitude)
    }

    private mutating func integer(_ number: UInt64) {
        var rest = number
        var digits = 1
        var bound: UInt64 = 10
        while digits < 19, number >= bound {
            digits += 1
            bound *= 10
        }
        if digits == 19, number >= 10_000_000_000_000_000_000 { digits = 20 }
        var position = count + digits
        count = position
        repeat {
            position -= 1
            base[position] = UInt8(ascii: "0") + UInt8(truncatingIfNeeded: rest % 10)
            rest /= 10
        } while rest > 0
    }

    @inline(__always)
    private mutating func byte(_ byte: UInt8) {
        base[count] = byte
        count += 1
    }
}

extension [UInt8] {
    /// Appends the text that the closure writes, which must not be longer than ``NumberText/maximumSize`` bytes.
    @inline(__always)
    mutating func appendNumber(_ write: (inout NumberText) -> Void) {
        withUnsafeTemporaryAllocation(of: UInt8.self, capacity: NumberText.maximumSize) { room in
            guard let base = room.baseAddress else { return }
            var text = NumberText(base)
            write(&text)
            append(contentsOf: TextBytes(start: base, count: text.count))
        }
    }

    @inline(__always)
    mutating func append(text: String) {
        var text = text
        text.withUTF8 { append(contentsOf: $0) }
    }
}
