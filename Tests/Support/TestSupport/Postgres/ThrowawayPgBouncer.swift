import Foundation

/// A pgbouncer in transaction mode in front of a ``ThrowawayPostgres``.
///
/// Its server pool is smaller than the connection pool of a store, so that the transactions of one client run on
/// different server connections.
package final class ThrowawayPgBouncer: Sendable {
    package let port: Int
    private let process: TetheredProcess

    /// Why pgbouncer is unavailable on this machine; nil if it is available.
    package static var unavailableReason: String? {
        if let reason = ThrowawayPostgres.unavailableReason { return reason }
        return Command.find("pgbouncer") == nil ? "pgbouncer is not installed" : nil
    }

    /// - Parameters:
    ///   - databaseURL: The URL of a database on a ``ThrowawayPostgres``.
    ///   - identity: The certificate and key of pgbouncer. If given, clients have to use TLS, and pgbouncer sends them
    ///     TLS records of up to 16 KiB.
    package init(databaseURL: String, identity: TestAuthority.Issued? = nil) throws {
        guard let program = Command.find("pgbouncer"),
            let database = URLComponents(string: databaseURL), let host = database.host
        else { throw TestSupportError(Self.unavailableReason ?? "\(databaseURL) is not a URL") }
        let folder = FileManager.default.temporaryDirectory
            .appendingPathComponent("engram-pgbouncer-\(UUID().uuidString.prefix(13))")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: false)
        port = try LoopbackPort.free()
        let users = folder.appendingPathComponent("users.txt")
        try "\"\(database.user ?? "")\" \"\(database.password ?? "")\"\n"
            .write(to: users, atomically: true, encoding: .utf8)
        var security = ""
        if let identity {
            let certificate = folder.appendingPathComponent("server.pem").path
            let key = folder.appendingPathComponent("server.key").path
            try FileManager.default.copyItem(atPath: identity.certificate, toPath: certificate)
            try FileManager.default.copyItem(atPath: identity.key, toPath: key)
            security = """
                client_tls_sslmode = require
                client_tls_cert_file = \(certificate)
                client_tls_key_file = \(key)
                pkt_buf = 65536
                """
        }
        let settings = """
            [databases]
            * = host=\(host) port=\(database.port ?? 5432)
            [pgbouncer]
            listen_addr = 127.0.0.1
            listen_port = \(port)
            unix_socket_dir =
            auth_type = trust
            auth_file = \(users.path)
            admin_users = \(database.user ?? "")
            pool_mode = transaction
            default_pool_size = 2
            max_client_conn = 500
            server_reset_query = discard all
            \(security)
            """
        let file = folder.appendingPathComponent("pgbouncer.ini")
        try settings.write(to: file, atomically: true, encoding: .utf8)
        if geteuid() == 0 { try Command.run(["chown", "-R", "postgres", folder.path]) }
        process = try TetheredProcess(
            command: ThrowawayPostgres.asPostgres([program, file.path]),
            folder: folder,
            stopSignal: "TERM"
        )
        try waitUntilReady(url(insteadOf: databaseURL))
    }

    deinit { process.stop() }

    /// Suspends it, so that what the server sends piles up.
    package func pause() { kill(process.processID, SIGSTOP) }

    package func resume() { kill(process.processID, SIGCONT) }

    /// Runs a command of its console, such as `PAUSE`.
    @discardableResult
    package func console(_ command: String, databaseURL: String) throws -> String {
        var parts = URLComponents(string: url(insteadOf: databaseURL))
        parts?.path = "/pgbouncer"
        return try Command.run(["psql", "-X", "-At", "-d", parts?.string ?? "", "-c", command])
    }

    /// The URL that reaches the same database through pgbouncer.
    package func url(insteadOf databaseURL: String) -> String {
        var parts = URLComponents(string: databaseURL)
        parts?.host = "127.0.0.1"
        parts?.port = port
        return parts?.string ?? databaseURL
    }

    private func waitUntilReady(_ url: String) throws {
        let deadline = ContinuousClock.now + .seconds(10)
        while true {
            do {
                try Command.run(["psql", "-X", "-q", "-d", url, "-c", "select 1"])
                return
            } catch {
                guard ContinuousClock.now < deadline else { throw error }
                usleep(20_000)
            }
        }
    }
}
