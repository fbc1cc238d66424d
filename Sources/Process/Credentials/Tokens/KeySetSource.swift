internal import AccessControl
internal import AsyncHTTPClient
internal import Foundation
internal import NIOCore
internal import NIOHTTP1
internal import NIOSSL
internal import OutgoingHTTP
package import Settings

/// Where the keys for JSON Web Tokens come from.
package struct KeySetSource: Sendable {
    /// A path, or a URL with `http` or `https`.
    let location: String
    /// The file with certificate authorities to trust for the URL besides the system's; empty if there is none.
    var trustRootsFile = ""
    /// The file with the bearer token for the URL; empty if it needs none.
    var tokenFile = ""
    var requests = OutgoingRequests()

    var isFile: Bool { !location.contains("://") }

    /// The bytes of the key set as it is now.
    package func read() async throws -> [UInt8] { isFile ? try readFile() : try await fetch() }

    func readFile() throws(KeySetUnavailable) -> [UInt8] { try Self.bytes(of: location) }

    /// Reads the current certificate authorities from ``trustRootsFile``.
    func readTrustRoots() throws(KeySetUnavailable) -> [NIOSSLCertificate] {
        let bytes = try Self.bytes(of: trustRootsFile)
        guard !bytes.isEmpty, let found = try? NIOSSLCertificate.fromPEMBytes(bytes), !found.isEmpty
        else {
            throw KeySetUnavailable("it has no certificate in PEM")
        }
        return found
    }

    /// Reads the current bearer token from ``tokenFile``; Kubernetes replaces it every hour.
    func readToken() throws(KeySetUnavailable) -> String {
        let token = String(decoding: try Self.bytes(of: tokenFile), as: UTF8.self)
            .trimmingCharacters(in: .whitespacesAndNewlines)
        guard !token.isEmpty, token.utf8.allSatisfy({ 0x21...0x7E ~= $0 }) else {
            throw KeySetUnavailable("a token is one line of letters, digits and punctuation marks")
        }
        return token
    }

    private func fetch() async throws -> [UInt8] {
        let request = try request()
        return try await requests.withClient(for: location) { client in
            try await client.send(request) { response in
                guard response.status == .ok else {
                    throw KeySetUnavailable("the response has the status \(response.status.code)")
                }
                return Array(buffer: try await response.body.collect(upTo: JWTKeySet.maximumSize))
            }
        }
    }

    private func request() throws(KeySetUnavailable) -> HTTPClientRequest {
        var request = HTTPClientRequest(url: location)
        if !tokenFile.isEmpty {
            let token = try Self.naming(tokenFile, readToken)
            request.headers.add(name: "authorization", value: "Bearer \(token)")
        }
        if !trustRootsFile.isEmpty {
            var tls = TLSConfiguration.makeClientConfiguration()
            tls.additionalTrustRoots = [
                .certificates(try Self.naming(trustRootsFile, readTrustRoots))
            ]
            request.tlsConfiguration = tls
        }
        return request
    }

    /// Reads a file; if that fails, the error names the file's path.
    private static func naming<Value>(
        _ path: String,
        _ read: () throws -> Value
    ) throws(KeySetUnavailable) -> Value {
        do {
            return try read()
        } catch {
            throw KeySetUnavailable("\(path): \(error)")
        }
    }

    private static func bytes(of path: String) throws(KeySetUnavailable) -> [UInt8] {
        guard access(path, R_OK) == 0 else {
            throw KeySetUnavailable(String(cString: strerror(errno)).lowercased())
        }
        do {
            let file = try FileHandle(forReadingFrom: URL(fileURLWithPath: path))
            defer { try? file.close() }
            let bytes = try file.read(upToCount: JWTKeySet.maximumSize + 1) ?? Data()
            guard bytes.count <= JWTKeySet.maximumSize else {
                throw KeySetUnavailable("it has more than \(JWTKeySet.maximumSize) bytes")
            }
            return Array(bytes)
        } catch {
            throw (error as? KeySetUnavailable) ?? KeySetUnavailable(error.localizedDescription)
        }
    }
}

extension KeySetSource {
    package init(_ auth: AuthSettings) {
        self.init(
            location: auth.jwtKeySet,
            trustRootsFile: auth.jwtKeySetTrustRootsFile,
            tokenFile: auth.jwtKeySetTokenFile
        )
    }
}

/// A key set cannot be read.
package struct KeySetUnavailable: Error, CustomStringConvertible {
    package let description: String

    package init(_ description: String) { self.description = description }
}
