internal import Glibc

/// A range of addresses such as `10.0.0.0/8` or `fd00::/8`, or a single one.
package struct IPNetwork: Sendable, Equatable, CustomStringConvertible {
    package let description: String
    /// The address, as 4 bytes for IPv4 or 16 bytes for IPv6.
    private let address: [UInt8]
    /// The prefix length in bits.
    private let length: Int

    /// - Returns: nil if the text is neither an IP address nor a CIDR range; host names are not accepted.
    package init?(_ text: String) {
        let parts = text.split(separator: "/", maxSplits: 1, omittingEmptySubsequences: false)
        guard let first = parts.first, let address = Self.bytes(String(first)) else { return nil }
        self.address = address
        guard let length = parts.count > 1 ? Int(parts[1]) : address.count * 8,
            0...address.count * 8 ~= length
        else { return nil }
        self.length = length
        description = text
    }

    package func contains(_ host: String) -> Bool {
        Self.bytes(host).map { hasSameBits(as: $0, count: length) } ?? false
    }

    /// Whether the two networks have an address in common.
    func overlaps(_ other: IPNetwork) -> Bool {
        hasSameBits(as: other.address, count: min(length, other.length))
    }

    private func hasSameBits(as other: [UInt8], count: Int) -> Bool {
        other.count == address.count
            && (0..<count).allSatisfy { bit in
                (address[bit / 8] ^ other[bit / 8]) & (0x80 >> (bit % 8)) == 0
            }
    }

    private static func bytes(_ text: String) -> [UInt8]? {
        var bytes = [UInt8](repeating: 0, count: 16)
        if inet_pton(AF_INET, text, &bytes) == 1 { return Array(bytes.prefix(4)) }
        guard inet_pton(AF_INET6, text, &bytes) == 1 else { return nil }
        // A dual-stack server sees IPv4 clients as mapped addresses, such as ::ffff:127.0.0.1.
        let isMapped = bytes.starts(with: [UInt8](repeating: 0, count: 10) + [0xFF, 0xFF])
        return isMapped ? Array(bytes.suffix(4)) : bytes
    }
}
