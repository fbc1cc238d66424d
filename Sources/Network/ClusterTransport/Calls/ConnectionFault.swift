internal import Glibc
internal import NIOCore
internal import NIOSSL

/// Describes connection errors for operators, in place of the raw error descriptions of NIO and the TLS library.
enum ConnectionFault {
    static func text(_ error: any Error) -> String {
        switch error {
        case let error as IOError: String(cString: strerror(error.errnoCode)).lowercased()
        case ChannelError.connectTimeout(let time):
            "no answer within \(time.nanoseconds / 1_000_000_000) s"
        case NIOSSLError.handshakeFailed(.sslError(let errors)):
            "TLS handshake failed: " + errors.map { reason("\($0)") }.joined(separator: ", ")
        default: "\(error)"
        }
    }

    /// Extracts the reason from an error text of the TLS library, as lower-case words.
    ///
    /// For example, `error:1000007d:SSL routines:…:CERTIFICATE_VERIFY_FAILED at FILE:LINE` becomes `certificate verify
    /// failed`.
    private static func reason(_ error: String) -> String {
        let name = error.split(separator: ":").first {
            $0.contains("_")
                && $0.prefix { $0 != " " }.allSatisfy { $0.isUppercase || !$0.isLetter }
        }
        guard let name = name?.prefix(while: { $0 != " " }) else { return error }
        return name.lowercased().replacing("_", with: " ")
    }
}
