internal import MetricsModel

/// Why the files are not a valid TLS identity; the ``IdentityFiles/Part`` of a case says which file has the fault.
package enum IdentityError: Error, Equatable, CustomStringConvertible {
    case unreadable(IdentityFiles.Part, path: String, reason: String)
    /// The file has no certificate or key.
    case invalid(IdentityFiles.Part, path: String, reason: String)
    /// The key does not belong to the certificate.
    case mismatch(certificate: String, key: String, reason: String)
    /// The certificate, or one of its issuers in the file, expired before `now`; both times are in seconds since 1970.
    case expired(path: String, notAfter: Int64, now: Int64)

    package var part: IdentityFiles.Part {
        switch self {
        case .unreadable(let part, _, _), .invalid(let part, _, _): part
        case .mismatch: .key
        case .expired: .certificate
        }
    }

    package var description: String {
        switch self {
        case .unreadable(_, let path, let reason): "cannot read \(path): \(reason)"
        case .invalid(let part, let path, let reason):
            "\(path) has no valid \(Self.content(of: part)): \(reason)"
        case .mismatch(let certificate, let key, let reason):
            "the key in \(key) does not belong to the certificate in \(certificate): \(reason)"
        case .expired(let path, let notAfter, let now):
            "a certificate in \(path) ended \(CalendarDate.text(milliseconds: notAfter * 1000)), "
                + "\(Self.text(seconds: now - notAfter)) ago"
        }
    }

    private static func text(seconds: Int64) -> String {
        let units: [(String, Int64)] = [("days", 86_400), ("hours", 3600), ("minutes", 60)]
        let unit = units.first { seconds >= 2 * $0.1 }
        return unit.map { "\(seconds / $0.1) \($0.0)" } ?? "\(seconds) seconds"
    }

    private static func content(of part: IdentityFiles.Part) -> String {
        switch part {
        case .certificate: "certificate in PEM"
        case .key: "private key in PEM without a passphrase"
        case .trustRoots: "certificate of an authority in PEM"
        }
    }
}
