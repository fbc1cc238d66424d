internal import Ruling

/// The JSON of a request with alerts.
///
/// `JSONEncoder` would merge labels whose names only look alike.
enum AlertJSON {
    case text(String)
    case number(Int)
    case list([AlertJSON])
    case object([(String, AlertJSON)])

    init(_ texts: TextMap) { self = .object(texts.pairs.map { ($0, .text($1)) }) }

    var bytes: [UInt8] {
        var bytes: [UInt8] = []
        append(to: &bytes)
        return bytes
    }

    private func append(to bytes: inout [UInt8]) {
        switch self {
        case .text(let text): Self.append(text, to: &bytes)
        case .number(let number): bytes += String(number).utf8
        case .list(let values):
            bytes += "[".utf8
            for (index, value) in values.enumerated() {
                if index > 0 { bytes += ",".utf8 }
                value.append(to: &bytes)
            }
            bytes += "]".utf8
        case .object(let members):
            bytes += "{".utf8
            for (index, (name, value)) in members.enumerated() {
                if index > 0 { bytes += ",".utf8 }
                Self.append(name, to: &bytes)
                bytes += ":".utf8
                value.append(to: &bytes)
            }
            bytes += "}".utf8
        }
    }

    private static func append(_ text: String, to bytes: inout [UInt8]) {
        bytes.append(UInt8(ascii: "\""))
        for byte in text.utf8 {
            switch byte {
            case UInt8(ascii: "\""), UInt8(ascii: "\\"): bytes += [UInt8(ascii: "\\"), byte]
            case UInt8(ascii: "\n"): bytes += "\\n".utf8
            case ..<0x20: bytes += "\\u00\(byte >> 4)\(String(byte & 15, radix: 16))".utf8
            default: bytes.append(byte)
            }
        }
        bytes.append(UInt8(ascii: "\""))
    }
}
