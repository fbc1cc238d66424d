import ProcessSupport
import TestSupport

/// The installed exporter of PostgreSQL's metrics.
final class PostgresExporter {
    private static let name = "prometheus-postgres-exporter"
    static let isInstalled = Command.find(name) != nil

    let port: Int
    private let folder: ScratchFolder
    private let program: RunningProgram

    init(_ databaseURL: String) throws {
        guard let path = Command.find(Self.name) else {
            throw TestSupportError("\(Self.name) is not installed")
        }
        port = try LoopbackPort.free()
        let folder = try ScratchFolder("exporter")
        self.folder = folder
        program = try RunningProgram(
            command: [path, "--web.listen-address", "127.0.0.1:\(port)"],
            environment: ["DATA_SOURCE_NAME": databaseURL + "?sslmode=disable"],
            log: folder.file("log")
        )
    }
}
