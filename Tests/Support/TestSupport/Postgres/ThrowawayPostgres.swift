import Foundation
import Synchronization

/// A PostgreSQL for tests.
///
/// By default, the tests start their own server, in a temporary folder and on a free port of 127.0.0.1. That server is
/// removed after the tests. If the environment variable `ENGRAM_TEST_POSTGRES_URL` is set, ``shared`` uses the server
/// at that URL instead. The role in the URL must be able to create databases, and `psql` must be installed.
package final class ThrowawayPostgres: Sendable {
    /// The server that the tests of a process share, unless they need to stop it.
    package static let shared = Result { try ThrowawayPostgres.forThisRun() }

    /// Why PostgreSQL is unavailable on this machine; nil if it is available.
    package static let unavailableReason: String? = {
        if environmentURL != nil { return nil }
        return binaries == nil
            ? "PostgreSQL is not installed (no /usr/lib/postgresql/*/bin/initdb)" : nil
    }()

    /// The role that owns the databases; it is unprivileged, so that row-level security applies to it.
    package static let role = "engram"

    /// The URL of the database `postgres`.
    private let baseURL: String
    private let cluster: Cluster?
    private let databaseCount = Mutex(0)

    private struct Cluster: Sendable {
        var folder: URL
        var port: Int
        var settings: [String]
        /// Where the server runs; nil for this machine.
        var host: IsolatedHost?
        var server: ServerSlot

        var address: String { host?.address ?? "127.0.0.1" }
    }

    /// Starts a new server, which a test may stop and start again.
    ///
    /// - Parameters:
    ///   - settings: `name=value` pairs that override the defaults, which trade crash safety for speed.
    ///   - host: Where the server runs; nil for this machine.
    package static func start(
        settings: [String] = [],
        on host: IsolatedHost? = nil
    ) throws -> ThrowawayPostgres {
        let postgres = try start(settings: settings, on: host, files: initialize)
        try postgres.queryAsSuperuser("create role \(role) login createdb")
        return postgres
    }

    /// - Parameter files: Creates and returns a folder whose subfolder `data` is the server's data directory.
    static func start(
        settings: [String],
        on host: IsolatedHost?,
        files: () throws -> URL
    ) throws -> ThrowawayPostgres {
        var failure: any Error = TestSupportError("PostgreSQL is not installed")
        // Another process may take the port before the server does.
        for _ in 0..<3 {
            do {
                let port = try LoopbackPort.free()
                let folder = try files()
                let cluster = Cluster(
                    folder: folder,
                    port: port,
                    settings: settings,
                    host: host,
                    server: ServerSlot()
                )
                let url = "postgres://\(role)@\(cluster.address):\(port)/postgres"
                let postgres = ThrowawayPostgres(baseURL: url, cluster: cluster)
                try postgres.startAgain()
                return postgres
            } catch {
                failure = error
            }
        }
        throw failure
    }

    private static func forThisRun() throws -> ThrowawayPostgres {
        guard let environmentURL else { return try start(settings: ["fsync=off"]) }
        return ThrowawayPostgres(baseURL: environmentURL, cluster: nil)
    }

    private init(baseURL: String, cluster: Cluster?) {
        self.baseURL = baseURL
        self.cluster = cluster
    }

    deinit {
        cluster?.server.stop(signal: SIGQUIT, keepingFolder: false)
        // If the server was stopped earlier, the call above does nothing, and the folder still exists.
        if let cluster { try? FileManager.default.removeItem(at: cluster.folder) }
    }

    /// The port of the server; nil if the environment names an external server.
    package var port: Int? { cluster?.port }

    /// The host and port of the server; nil if the environment names an external server.
    package var address: String? { cluster.map { "\($0.address):\($0.port)" } }

    /// Makes a database.
    ///
    /// - Parameter template: The URL of a database to copy, which must have no open sessions; nil makes an empty one.
    /// - Returns: the URL to connect to it as ``role``.
    package func freshDatabase(copying template: String? = nil) throws -> String {
        let number = databaseCount.withLock { count in
            count += 1
            return count
        }
        let name = "engram_test_\(getpid())_\(number)"
        // An external server may still have this database from an earlier process with the same process ID.
        if cluster == nil { try query("drop database if exists \(name)", url: baseURL) }
        let source = template.flatMap { URL(string: $0)?.lastPathComponent } ?? "template1"
        try query("create database \(name) template \(source)", url: baseURL)
        return try url(ofDatabase: name)
    }

    /// Runs SQL with `psql`; rows are lines, columns separated by `|`.
    @discardableResult
    package func query(_ sql: String, url: String) throws -> String {
        try Command.run(command(sql, url: url)).trimmingCharacters(in: .newlines)
    }

    /// Runs SQL as a superuser in the database `postgres`; only for a server that the tests started.
    @discardableResult
    package func queryAsSuperuser(_ sql: String) throws -> String {
        try query(sql, url: try superuserURL())
    }

    func superuserURL() throws -> String {
        guard let address else { throw TestSupportError("the server is not ours") }
        return "postgres://postgres@\(address)/postgres"
    }

    /// A command that runs SQL with `psql`.
    package func command(_ sql: String, url: String) -> [String] {
        let psql = Self.binaries.map { $0 + "/psql" } ?? "psql"
        return [psql, "-X", "-q", "-A", "-t", "-v", "ON_ERROR_STOP=1", "-d", url, "-c", sql]
    }

    /// Ends the server at once, as a crash would.
    ///
    /// This works only for a server that the tests started.
    package func stopImmediately() {
        cluster?.server.stop(signal: SIGQUIT, keepingFolder: true)
    }

    /// Starts the server and waits until it answers.
    package func startAgain() throws {
        guard let cluster, let binaries = Self.binaries else {
            throw TestSupportError("the server is not ours")
        }
        let data = cluster.folder.appendingPathComponent("data").path
        let settings =
            [
                "port=\(cluster.port)", "listen_addresses=\(cluster.address)",
                "unix_socket_directories=\(cluster.folder.path)",
                "full_page_writes=off", "shared_buffers=64MB",
                "max_connections=200", "autovacuum=off",
            ] + cluster.settings
        let server = Self.asPostgres([binaries + "/postgres", "-D", data])
        let command = (cluster.host?.prefix ?? []) + server
        let process = try TetheredProcess(
            command: command + settings.flatMap { ["-c", $0] },
            folder: cluster.folder,
            stopSignal: "QUIT"
        )
        cluster.server.set(process)
        try waitUntilReady(cluster, binaries: binaries)
    }

    private func waitUntilReady(_ cluster: Cluster, binaries: String) throws {
        let deadline = ContinuousClock.now + .seconds(30)
        while ContinuousClock.now < deadline {
            // Probes the Unix socket too, because the server of another test may have taken the port.
            let isReady = [cluster.folder.path, cluster.address].allSatisfy { host in
                let command = [binaries + "/pg_isready", "-q", "-h", host, "-p", "\(cluster.port)"]
                return (try? Command.run(command)) != nil
            }
            if isReady { return }
            guard kill(cluster.server.processID, 0) == 0 else { break }
            usleep(20_000)
        }
        let log = cluster.folder.appendingPathComponent("server.log")
        let text = (try? String(contentsOf: log, encoding: .utf8)) ?? ""
        cluster.server.stop(signal: SIGQUIT, keepingFolder: false)
        throw TestSupportError("PostgreSQL does not start: \(text.suffix(2000))")
    }

    private func url(ofDatabase name: String) throws -> String {
        guard var parts = URLComponents(string: baseURL) else {
            throw TestSupportError("ENGRAM_TEST_POSTGRES_URL is not a URL")
        }
        parts.path = "/" + name
        return parts.string ?? baseURL
    }

    /// Makes a folder with the files of an empty cluster.
    private static func initialize() throws -> URL {
        guard let binaries else { throw TestSupportError("PostgreSQL is not installed") }
        let folder = try makeFolder()
        let data = folder.appendingPathComponent("data").path
        try Command.run(
            asPostgres([
                binaries + "/initdb", "-D", data, "-U", "postgres", "-A", "trust", "-E", "UTF8",
                "--locale=C.UTF-8", "--no-sync", "--no-instructions",
            ])
        )
        // By default, PostgreSQL accepts only local connections. Also allow 10.0.0.0/8, which `IsolatedHost` uses. The
        // server listens only on loopback or on the address of such a host, so no other network can reach it.
        let access = try FileHandle(forWritingTo: URL(fileURLWithPath: data + "/pg_hba.conf"))
        try access.seekToEnd()
        try access.write(contentsOf: Data("host all all 10.0.0.0/8 trust\n".utf8))
        try access.close()
        return folder
    }

    /// Makes an empty folder that the server may write to.
    static func makeFolder() throws -> URL {
        let folder = FileManager.default.temporaryDirectory
            .appendingPathComponent("engram-postgres-\(UUID().uuidString.prefix(13))")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: false)
        if geteuid() == 0 { try Command.run(["chown", "postgres", folder.path]) }
        return folder
    }

    /// PostgreSQL refuses to run as root.
    static func asPostgres(_ command: [String]) -> [String] {
        guard geteuid() == 0 else { return command }
        return ["setpriv", "--reuid=postgres", "--regid=postgres", "--init-groups"] + command
    }

    private static let environmentURL = ProcessInfo.processInfo
        .environment["ENGRAM_TEST_POSTGRES_URL"]

    /// The folder of the newest server that is installed.
    static let binaries: String? = {
        let root = "/usr/lib/postgresql"
        let versions = (try? FileManager.default.contentsOfDirectory(atPath: root)) ?? []
        return versions.compactMap(Int.init).sorted(by: >)
            .map { "\(root)/\($0)/bin" }
            .first { FileManager.default.isExecutableFile(atPath: $0 + "/initdb") }
    }()
}

/// The server that runs now; a restart replaces it.
private final class ServerSlot: Sendable {
    private let process = Mutex<TetheredProcess?>(nil)

    var processID: Int32 { process.withLock { $0?.processID ?? -1 } }

    func set(_ new: TetheredProcess) { process.withLock { $0 = new } }

    func stop(signal: Int32, keepingFolder: Bool) {
        process.withLock { $0?.stop(signal: signal, keepingFolder: keepingFolder) }
    }
}
