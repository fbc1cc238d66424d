/// Bytes as text: base64 for values of attributes, and hexadecimal digits for the identifiers of traces.
extension ByteBuffer {
    /// Appends bytes in base64 with padding (RFC 4648, section 4).
    mutating func appendBase64(of bytes: Bytes) {
        let alphabet = Bytes("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/")
        for start in stride(from: 0, to: bytes.count, by: 3) {
            let size = min(3, bytes.count - start)
            var bits = 0
            for index in 0..<size { bits |= Int(bytes[start + index]) << (16 - 8 * index) }
            for index in 0..<4 {
                append(index <= size ? alphabet[bits >> (18 - 6 * index) & 63] : UInt8(ascii: "="))
            }
        }
    }

    /// Appends what base64 in either alphabet stands for, with or without padding.
    ///
    /// - Returns: false if the text is not base64.
    mutating func append(decodingBase64 text: Bytes) -> Bool {
        var end = text.count
        while end > 0, text.count - end < 2, text[end - 1] == UInt8(ascii: "=") { end -= 1 }
        var (bits, bitCount) = (0 as UInt32, 0)
        for character in text[..<end] {
            guard let value = character.base64Value else { return false }
            (bits, bitCount) = (bits << 6 | UInt32(value), bitCount + 6)
            guard bitCount >= 8 else { continue }
            bitCount -= 8
            append(UInt8(truncatingIfNeeded: bits >> bitCount))
        }
        return bitCount < 6
    }

    mutating func appendHex(of bytes: Bytes) {
        let digits = Bytes("0123456789abcdef")
        for byte in bytes {
            append(digits[Int(byte >> 4)])
            append(digits[Int(byte & 15)])
        }
    }

    /// - Returns: false if the text is not pairs of hexadecimal digits.
    mutating func append(decodingHex text: Bytes) -> Bool {
        guard text.count.isMultiple(of: 2) else { return false }
        for index in stride(from: 0, to: text.count, by: 2) {
            guard let high = text[index].hexValue, let low = text[index + 1].hexValue else {
                return false
            }
            append(high << 4 | low)
        }
        return true
    }
}

extension UInt8 {
    var hexValue: UInt8? {
        if isDigit { return self - UInt8(ascii: "0") }
        let letter = (self | 0x20) &- UInt8(ascii: "a")
        return letter < 6 ? letter + 10 : nil
    }

    fileprivate var base64Value: UInt8? {
        switch self {
        case UInt8(ascii: "A")...UInt8(ascii: "Z"): self - UInt8(ascii: "A")
        case UInt8(ascii: "a")...UInt8(ascii: "z"): self - UInt8(ascii: "a") + 26
        case UInt8(ascii: "0")...UInt8(ascii: "9"): self - UInt8(ascii: "0") + 52
        case UInt8(ascii: "+"), UInt8(ascii: "-"): 62
        case UInt8(ascii: "/"), UInt8(ascii: "_"): 63
        default: nil
        }
    }
}
