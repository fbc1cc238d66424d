import Foundation

/// Serves one file over TLS on 127.0.0.1, with the certificate of a private authority.
package final class HTTPSFileServer: Sendable {
    package let authority: TestAuthority
    package let url: String
    private let process: TetheredProcess

    package init(_ content: String) async throws {
        authority = try TestAuthority()
        let issued = try authority.issue("server")
        try content.write(toFile: authority.file("content"), atomically: true, encoding: .utf8)
        let port = try LoopbackPort.free()
        url = "https://127.0.0.1:\(port)/content"
        process = try TetheredProcess(
            command: [
                "env", "-C", authority.path, "openssl", "s_server", "-WWW", "-quiet",
                "-accept", "127.0.0.1:\(port)", "-cert", issued.certificate, "-key", issued.key,
            ],
            folder: URL(fileURLWithPath: authority.path),
            stopSignal: "TERM"
        )
        while (try? HTTPConnection(port: port)) == nil {
            try await Task.sleep(for: .milliseconds(10))
        }
    }

    deinit { process.stop() }
}
