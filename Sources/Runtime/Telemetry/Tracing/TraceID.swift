internal import Tracing

/// The 128 bits that all spans of a trace share; never all zero.
package struct TraceID: Sendable, Hashable, CustomStringConvertible {
    package let high: UInt64
    package let low: UInt64

    package init(high: UInt64, low: UInt64) {
        self.high = high
        self.low = low
    }

    /// Parses an ID of 32 hexadecimal digits, or of 16 digits as older versions of Zipkin send it.
    init?(_ digits: ArraySlice<UInt8>) {
        let isShort = digits.count == 16
        guard isShort || digits.count == 32,
            let high = isShort ? 0 : UInt64(sixteenDigits: digits.prefix(16)),
            let low = UInt64(sixteenDigits: digits.suffix(16)), high | low != 0
        else { return nil }
        self.init(high: high, low: low)
    }

    /// The trace that the current task records spans for.
    package static var current: TraceID? { ServiceContext.current?[SpanPosition.self]?.trace.id }

    /// The trace ID as 32 hexadecimal digits.
    package var description: String { high.sixteenDigits + low.sixteenDigits }
}

extension UInt64 {
    /// The number as 16 hexadecimal digits, which is the form of a span ID or of one half of a trace ID.
    package var sixteenDigits: String {
        let digits = String(self, radix: 16)
        return String(repeating: "0", count: 16 - digits.utf8.count) + digits
    }

    init?(sixteenDigits digits: ArraySlice<UInt8>) {
        guard digits.count == 16 else { return nil }
        self = 0
        for byte in digits {
            let digit: UInt8
            switch byte {
            case UInt8(ascii: "0")...UInt8(ascii: "9"): digit = byte - UInt8(ascii: "0")
            case UInt8(ascii: "a")...UInt8(ascii: "f"): digit = byte - UInt8(ascii: "a") + 10
            default: return nil
            }
            self = self << 4 | UInt64(digit)
        }
    }
}
