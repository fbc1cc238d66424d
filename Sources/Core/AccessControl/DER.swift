/// Encodes the few ASN.1 types that public keys and signatures consist of.
enum DER {
    static func sequence(_ parts: [UInt8]...) -> [UInt8] { element(0x30, parts.flatMap(\.self)) }

    /// Encodes a non-negative integer.
    ///
    /// - Parameter bytes: The integer in big-endian order.
    static func integer(_ bytes: some Collection<UInt8>) -> [UInt8] {
        let digits = bytes.drop { $0 == 0 }
        // The highest bit of the first byte is the sign, so prepend a zero byte if that bit is set.
        let isPositive = digits.first.map { $0 < 0x80 } ?? false
        return element(0x02, (isPositive ? [] : [0]) + digits)
    }

    static func bitString(_ bytes: [UInt8]) -> [UInt8] { element(0x03, [0] + bytes) }

    private static func element(_ tag: UInt8, _ content: [UInt8]) -> [UInt8] {
        let count = content.count
        let length: [UInt8] =
            switch count {
            case ..<0x80: [UInt8(count)]
            case ..<0x100: [0x81, UInt8(count)]
            default: [0x82, UInt8(count >> 8), UInt8(count & 0xFF)]
            }
        return [tag] + length + content
    }
}
