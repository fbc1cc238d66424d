internal import Foundation
internal import Logging
internal import MetricsModel
internal import NIOSSL
internal import Synchronization

/// The trusted CAs, the client certificate and the bearer token for sending alerts.
///
/// Their files are read again before each request. If a changed file is invalid, the previous credentials stay in use.
package final class AlertCredentials: Sendable {
    private struct Files: Equatable {
        var trustRoots: [UInt8] = []
        var certificate: [UInt8] = []
        var key: [UInt8] = []
        var token: [UInt8] = []
    }

    private struct State {
        var files: Files?
        var tls = TLSConfiguration.makeClientConfiguration()
        var token: String?
        /// The last error that was logged.
        var failure: String?
    }

    /// Largest size of a file in bytes.
    private static let maximumSize = 1 << 20

    private let settings: AlertSettings
    private let logger: Logger
    private let state = Mutex(State())

    init(_ settings: AlertSettings, logger: Logger) {
        self.settings = settings
        self.logger = logger
    }

    /// The TLS configuration for connections to Alertmanagers and webhooks.
    var tls: TLSConfiguration { state.withLock { $0.tls } }

    /// The bearer token for Alertmanagers.
    var token: String? { state.withLock { $0.token } }

    /// Reloads the configured files; if one is invalid, logs the error once and keeps the previous credentials.
    func refresh() {
        do throws(AlertFileError) {
            try state.withLock { state throws(AlertFileError) in
                let files = try Self.read(settings)
                if state.files == files {
                    state.failure = nil
                    return
                }
                state = State(
                    files: files,
                    tls: try Self.tls(files, settings),
                    token: files.token.isEmpty ? nil : try Self.token(files.token, settings)
                )
            }
        } catch {
            let text = error.description
            guard state.withLock({ exchange(&$0.failure, with: text) }) != text else { return }
            logger.error(
                "files for sending alerts refused, the previous ones stay in use",
                metadata: ["error": "\(text)"]
            )
        }
    }

    /// Checks the files.
    ///
    /// - Throws: An error with the configuration key of an invalid file.
    package static func check(_ settings: AlertSettings) throws(AlertFileError) {
        let files = try read(settings)
        _ = try tls(files, settings)
        if !files.token.isEmpty { _ = try token(files.token, settings) }
    }

    private static func read(_ settings: AlertSettings) throws(AlertFileError) -> Files {
        Files(
            trustRoots: try read("rules.tlsTrustRootsFile", settings.tlsTrustRootsFile),
            certificate: try read("rules.tlsCertificateFile", settings.tlsCertificateFile),
            key: try read("rules.tlsKeyFile", settings.tlsKeyFile),
            token: try read("rules.alertmanagerTokenFile", settings.alertmanagerTokenFile)
        )
    }

    /// Returns the content of a file as UTF-8; empty if `path` is empty.
    ///
    /// - Parameter key: The configuration key that names the file, for error messages.
    private static func read(_ key: String, _ path: String) throws(AlertFileError) -> [UInt8] {
        guard !path.isEmpty else { return [] }
        func refuse(_ reason: String) -> AlertFileError {
            AlertFileError(key: key, path: path, reason: reason)
        }
        guard access(path, R_OK) == 0 else {
            throw refuse(String(cString: strerror(errno)).lowercased())
        }
        var bytes = Data()
        do {
            let file = try FileHandle(forReadingFrom: URL(fileURLWithPath: path))
            defer { try? file.close() }
            bytes = try file.read(upToCount: maximumSize + 1) ?? bytes
        } catch {
            throw refuse(error.localizedDescription)
        }
        guard bytes.count <= maximumSize else {
            throw refuse("it has more than \(maximumSize) bytes")
        }
        let text: String
        do throws(FileTextError) {
            text = try FileText.decode([UInt8](bytes))
        } catch {
            throw refuse("\(error)")
        }
        guard text.contains(where: { !$0.isWhitespace }) else { throw refuse("it is empty") }
        return Array(text.utf8)
    }

    private static func tls(
        _ files: Files,
        _ settings: AlertSettings
    ) throws(AlertFileError) -> TLSConfiguration {
        var tls = TLSConfiguration.makeClientConfiguration()
        if !files.trustRoots.isEmpty {
            let roots = try certificates(
                files.trustRoots,
                "rules.tlsTrustRootsFile",
                settings.tlsTrustRootsFile
            )
            tls.additionalTrustRoots = [.certificates(roots)]
        }
        guard !files.certificate.isEmpty else { return tls }
        let chain = try certificates(
            files.certificate,
            "rules.tlsCertificateFile",
            settings.tlsCertificateFile
        )
        tls.certificateChain = chain.map { .certificate($0) }
        do {
            let key = try NIOSSLPrivateKey(bytes: files.key, format: .pem)
            tls.privateKey = .privateKey(key)
            // Creating a context fails if the key does not match the certificate.
            _ = try NIOSSLContext(configuration: tls)
        } catch {
            throw AlertFileError(
                key: "rules.tlsKeyFile",
                path: settings.tlsKeyFile,
                reason:
                    "it has no private key of the certificate in PEM without a passphrase: \(error)"
            )
        }
        return tls
    }

    private static func certificates(
        _ bytes: [UInt8],
        _ key: String,
        _ path: String
    ) throws(AlertFileError) -> [NIOSSLCertificate] {
        if let found = try? NIOSSLCertificate.fromPEMBytes(bytes), !found.isEmpty { return found }
        throw AlertFileError(key: key, path: path, reason: "it has no certificate in PEM")
    }

    private static func token(
        _ bytes: [UInt8],
        _ settings: AlertSettings
    ) throws(AlertFileError) -> String {
        let token = String(decoding: bytes, as: UTF8.self)
            .trimmingCharacters(in: .whitespacesAndNewlines)
        guard token.utf8.allSatisfy({ 0x21...0x7E ~= $0 }) else {
            throw AlertFileError(
                key: "rules.alertmanagerTokenFile",
                path: settings.alertmanagerTokenFile,
                reason: "a token is one line of letters, digits and punctuation marks"
            )
        }
        return token
    }
}

/// The error for a CA, certificate, key or token file of the alert settings that cannot be used.
package struct AlertFileError: Error, CustomStringConvertible {
    /// The configuration key.
    package var key: String
    package var path: String
    package var reason: String

    package var description: String { "\(path) (\(key)): \(reason)" }
}
