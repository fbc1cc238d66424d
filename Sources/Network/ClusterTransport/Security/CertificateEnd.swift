/// The expiry time of a certificate in a file, and the time by which it should be replaced.
///
/// All times are in seconds since 1970.
package struct CertificateEnd: Sendable, Equatable {
    package let path: String
    package let notAfter: Int64
    /// The time at which warnings about the expiry begin.
    ///
    /// This is 14 days before expiry, or after three quarters of the validity period if that is later. Automatic
    /// renewal normally replaces a certificate before this time, and so causes no warning.
    package let noticeAt: Int64

    private static let longestNotice: Int64 = 14 * 86_400

    init(path: String, notBefore: Int64, notAfter: Int64) {
        self.path = path
        self.notAfter = notAfter
        noticeAt = notAfter - min(Self.longestNotice, (notAfter - notBefore) / 4)
    }
}
