internal import MetricsModel

/// Base64 for attribute values, and hexadecimal encoding for trace and span IDs.
extension ByteBuffer {
    /// Decodes standard or URL-safe base64, with or without padding, and appends the bytes.
    ///
    /// - Returns: false if the text is not base64.
    mutating func append(decodingBase64 text: Bytes) -> Bool {
        var end = text.count
        while end > 0, text.count - end < 2, text[end - 1] == UInt8(ascii: "=") { end -= 1 }
        guard end % 4 != 1, let decoded = Base64.decode(text[..<end], alphabet: .either) else {
            return false
        }
        for byte in decoded.bytes { append(byte) }
        return true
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
}
