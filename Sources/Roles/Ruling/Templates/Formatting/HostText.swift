internal import Glibc

/// A text of the form `host:port` or `[::1]:port`.
struct HostText {
    let host: String
    let port: String

    /// - Returns: nil if the text has another form.
    init?(_ text: String) {
        let bytes = text.utf8
        guard let colon = bytes.lastIndex(of: UInt8(ascii: ":")) else { return nil }
        var host = bytes[..<colon]
        let port = bytes[colon...].dropFirst()
        let isBracketed = host.first == UInt8(ascii: "[") && host.last == UInt8(ascii: "]")
        if isBracketed { host = host.dropFirst().dropLast() }
        guard !host.contains(where: (isBracketed ? "[]" : ":[]").utf8.contains),
            !port.contains(where: "[]".utf8.contains)
        else { return nil }
        self.host = String(decoding: host, as: UTF8.self)
        self.port = String(decoding: port, as: UTF8.self)
    }

    /// Removes the domain from a host name, and keeps the port; IP addresses stay as they are.
    static func withoutDomain(_ text: String) -> String {
        let parts = HostText(text)
        let host = parts?.host ?? text
        guard !isAddress(host) else { return text }
        let name = String(host.unicodeScalars.prefix { $0 != "." })
        return parts.map { name + ":" + $0.port } ?? name
    }

    private static func isAddress(_ host: String) -> Bool {
        var buffer = in6_addr()
        let plain = String(host.unicodeScalars.prefix { $0 != "%" })
        return inet_pton(AF_INET, plain, &buffer) == 1 || inet_pton(AF_INET6, plain, &buffer) == 1
    }
}
