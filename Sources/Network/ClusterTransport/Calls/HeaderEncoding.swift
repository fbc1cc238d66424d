internal import MetricsModel

/// How values other than plain text are written in headers (gRPC's `PROTOCOL-HTTP2`).
enum HeaderEncoding {
    /// Base64 with padding, for headers whose names end in `-bin` ("Binary-Header").
    static func base64(_ bytes: [UInt8]) -> String { Base64.encode(bytes) }

    /// Decodes base64 with or without padding; nil if the text is anything else.
    static func bytes(base64 text: String) -> [UInt8]? {
        Base64.decode(text.utf8.filter { $0 != UInt8(ascii: "=") }, alphabet: .standard)?.bytes
    }

    /// Replaces each byte that is not printable ASCII, and `%`, by `%` and two hexadecimal digits ("Percent-Encoded").
    static func percentEncoded(_ text: String) -> String {
        text.utf8.reduce(into: "") { encoded, byte in
            if (0x20...0x7e).contains(byte), byte != UInt8(ascii: "%") {
                encoded.unicodeScalars.append(Unicode.Scalar(byte))
            } else {
                encoded += (byte < 16 ? "%0" : "%") + String(byte, radix: 16, uppercase: true)
            }
        }
    }

    /// The opposite of ``percentEncoded(_:)``; an invalid sequence stays as it is.
    static func percentDecoded(_ text: String) -> String {
        var rest = text.utf8[...]
        var bytes: [UInt8] = []
        while let byte = rest.popFirst() {
            let digits = String(decoding: rest.prefix(2), as: UTF8.self)
            if byte == UInt8(ascii: "%"), digits.count == 2, digits.allSatisfy(\.isHexDigit),
                let value = UInt8(digits, radix: 16)
            {
                bytes.append(value)
                rest = rest.dropFirst(2)
            } else {
                bytes.append(byte)
            }
        }
        return String(decoding: bytes, as: UTF8.self)
    }

    /// Encodes a duration as a `grpc-timeout` value: a number and its unit ("Timeout").
    ///
    /// The number has at most seven digits. The specification allows eight, but earlier versions of Engram read only
    /// seven.
    static func timeout(_ duration: Duration) -> String {
        let limit: Int64 = 9_999_999
        let milliseconds = max(1, Int64(duration / .milliseconds(1)))
        return milliseconds <= limit ? "\(milliseconds)m" : "\(min(milliseconds / 1000, limit))S"
    }

    static func duration(timeout text: String) -> Duration? {
        guard let number = Int64(text.dropLast()), 0..<100_000_000 ~= number else { return nil }
        switch text.last {
        case "H": return .seconds(number * 3600)
        case "M": return .seconds(number * 60)
        case "S": return .seconds(number)
        case "m": return .milliseconds(number)
        case "u": return .microseconds(number)
        case "n": return .nanoseconds(number)
        default: return nil
        }
    }
}
