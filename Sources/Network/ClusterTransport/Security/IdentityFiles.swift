internal import Glibc
internal import MetricsModel

/// The paths of a process' certificate, its key, and the trusted authorities.
package struct IdentityFiles: Sendable, Equatable {
    /// The certificate chain in PEM: the certificate of the process first, then the intermediate certificates.
    package var certificate: String
    /// The private key of the first certificate, in PEM, without a passphrase.
    package var key: String
    /// Certificates of the authorities in PEM; nil if the other side needs no certificate.
    package var trustRoots: String?

    package init(certificate: String, key: String, trustRoots: String?) {
        self.certificate = certificate
        self.key = key
        self.trustRoots = trustRoots
    }

    /// The role of a file in a TLS identity.
    package enum Part: Sendable, Equatable {
        case certificate
        case key
        case trustRoots
    }

    /// Maximum size of a file in bytes; a typical certificate chain is a few kilobytes.
    static let maximumSize = 1 << 20

    /// The path of a file; empty if there is none.
    package func path(of part: Part) -> String {
        switch part {
        case .certificate: certificate
        case .key: key
        case .trustRoots: trustRoots ?? ""
        }
    }

    /// Reads all files.
    func read() throws(IdentityError) -> IdentityBytes {
        IdentityBytes(
            certificate: try read(.certificate),
            key: try read(.key),
            trustRoots: trustRoots == nil ? nil : try read(.trustRoots)
        )
    }

    private func read(_ part: Part) throws(IdentityError) -> [UInt8] {
        let path = path(of: part)
        let descriptor = open(path, O_RDONLY | O_CLOEXEC)
        guard descriptor >= 0 else { throw .unreadable(part, path: path, reason: Self.lastError) }
        defer { close(descriptor) }
        var bytes: [UInt8] = []
        var buffer = [UInt8](repeating: 0, count: 16 << 10)
        while true {
            let count = Glibc.read(descriptor, &buffer, buffer.count)
            if count < 0, errno == EINTR { continue }
            guard count >= 0 else {
                throw .unreadable(part, path: path, reason: Self.lastError)
            }
            guard count > 0 else {
                // Convert the file to UTF-8. If it is neither valid UTF-8 nor valid UTF-16, return the raw bytes. They
                // can still be valid PEM, because only the comments of a PEM file can contain non-ASCII characters.
                return (try? FileText.decode(bytes)).map { Array($0.utf8) } ?? bytes
            }
            bytes.append(contentsOf: buffer[..<count])
            guard bytes.count <= Self.maximumSize else {
                throw .unreadable(
                    part,
                    path: path,
                    reason: "larger than \(Self.maximumSize) bytes"
                )
            }
        }
    }

    private static var lastError: String { String(cString: strerror(errno)) }
}

/// The content of the files at one time.
struct IdentityBytes: Equatable {
    var certificate: [UInt8]
    var key: [UInt8]
    var trustRoots: [UInt8]?
}
