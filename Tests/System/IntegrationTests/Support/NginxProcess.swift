import ProcessSupport
import TestSupport

/// The installed nginx, with its default settings for proxies.
final class NginxProcess {
    static let isInstalled = Command.find("nginx") != nil

    let port: Int
    private let folder: ScratchFolder
    private let program: RunningProgram

    /// In front of a server.
    ///
    /// - Parameter upstream: Port of the server.
    convenience init(upstream: Int) throws {
        try self.init(server: "location / { proxy_pass http://127.0.0.1:\(upstream); }")
    }

    /// - Parameters:
    ///   - server: Directives of the only server.
    ///   - isSecure: Whether clients connect with TLS.
    convenience init(server: String, isSecure: Bool = false) throws {
        try self.init { port in
            "server {\nlisten 127.0.0.1:\(port)\(isSecure ? " ssl" : "");\n\(server)\n}"
        }
    }

    /// - Parameter directives: Returns the contents of the `http` block, with a server that listens on the given port.
    init(http directives: (_ port: Int) -> String) throws {
        guard let path = Command.find("nginx") else {
            throw TestSupportError("nginx is not installed")
        }
        let port = try LoopbackPort.free()
        let folder = try ScratchFolder("nginx")
        let temporary = ["client_body", "proxy", "fastcgi", "uwsgi", "scgi"]
            .map { "  \($0)_temp_path \(folder.file($0));\n" }
        try folder.write(
            """
            daemon off;
            master_process off;
            pid \(folder.file("pid"));
            error_log stderr;
            events {}
            http {
              access_log off;
            \(temporary.joined())\(directives(port))
            }

            """,
            to: "nginx.conf"
        )
        program = try RunningProgram(
            command: [path, "-e", "stderr", "-c", folder.file("nginx.conf")],
            log: folder.file("log")
        )
        self.port = port
        self.folder = folder
        try eventually(within: 60, "nginx: \(folder.tail(of: "log"))") {
            (try? HTTPConnection(port: port)) != nil
        }
    }
}
