import Foundation
import Glibc
package import TestSupport

/// A process of Engram.
///
/// Its folder stays the same after a restart.
package final class EngramProcess {
    package let executable: Executable
    /// The HTTP port.
    ///
    /// Unless the process keeps its port, it is 0 until the process is ready, and changes at each start.
    package private(set) var port: Int
    private let keepsPort: Bool
    /// The size of the log file at the last launch.
    private var earlierLogSize = 0
    package let folder: ScratchFolder
    /// The directory of an ingester's log.
    package let dataDirectory: String
    private var arguments: [String]
    private let environment: [String: String]
    /// A wrapper command and its arguments, placed before the executable.
    private let prefix: [String]
    /// The folder with the executables of a release that the next launch uses; nil for those under test.
    package var releasedFolder: String?
    private var program: RunningProgram?

    /// Prepares the process without starting it.
    ///
    /// - Parameter keepsPort: Whether it gets a reserved port instead of port 0. The roles of a cluster need that,
    ///   because they publish the configured address.
    package init(
        _ executable: Executable,
        _ arguments: [String] = [],
        environment: [String: String] = [:],
        dataDirectory: String? = nil,
        prefix: [String] = [],
        keepsPort: Bool = true
    ) throws {
        self.executable = executable
        self.prefix = prefix
        self.environment = environment
        self.keepsPort = keepsPort
        port = keepsPort ? try LoopbackPort.free() : 0
        folder = try ScratchFolder(executable.rawValue)
        self.dataDirectory = dataDirectory ?? folder.file("data")
        self.arguments = ["--http-listen", "127.0.0.1:\(port)"] + arguments
    }

    /// Starts a process with all roles, and waits until it is ready.
    ///
    /// By default, the process keeps its data in its ``folder``.
    ///
    /// - Parameter keepsPort: Whether the process gets a reserved port instead of binding port 0. Pass true if clients
    ///   still use the port after the process has stopped or restarted.
    package static func single(
        _ arguments: [String] = [],
        environment: [String: String] = [:],
        dataDirectory: String? = nil,
        keepsPort: Bool = false
    ) throws -> EngramProcess {
        let process = try EngramProcess(
            .engram,
            ["--telemetry-self-monitoring-interval", "0"] + arguments,
            environment: environment,
            dataDirectory: dataDirectory,
            // Engram names its PostgreSQL sessions after its instance ID and configured port, and closes idle sessions
            // with that name. With port 0, the processes of different tests could close each other's sessions.
            keepsPort: keepsPort || arguments.contains { $0.hasPrefix("postgres://") }
        )
        try process.start()
        return process
    }

    /// Like ``single(_:environment:dataDirectory:keepsPort:)``, for tests that measure memory.
    ///
    /// The allocator of this process returns freed memory to the system at once. With the default delay of ten seconds,
    /// the peak memory of the same request differs by tens of MB from run to run.
    package static func measured(_ arguments: [String] = []) throws -> EngramProcess {
        try single(arguments, environment: ["MALLOC_CONF": "dirty_decay_ms:0,thp:default"])
    }

    package var isRunning: Bool { program?.isRunning ?? false }

    /// The end of its log output.
    package var log: String { folder.tail(of: "log") }

    /// All its log output, for a line that repeated warnings may have pushed out of ``log``.
    package var wholeLog: String {
        (try? String(contentsOfFile: folder.file("log"), encoding: .utf8)) ?? ""
    }

    package func start() throws {
        try launch()
        try waitUntilReady()
    }

    /// Starts it without waiting until it is ready.
    package func launch() throws {
        if !keepsPort { port = 0 }
        earlierLogSize = wholeLog.utf8.count
        var arguments = arguments
        // A distributor of the last release keeps no files, so it is not given a data directory.
        if !arguments.contains("--data-directory"),
            executable != .distributor || releasedFolder == nil
        {
            arguments += ["--data-directory", dataDirectory]
        }
        program = try RunningProgram(
            command: prefix + [
                try releasedFolder.map { "\($0)/\(executable.rawValue)" } ?? executable.path
            ] + arguments,
            environment: environment,
            log: folder.file("log")
        )
    }

    package func waitUntilReady(within seconds: Double = 60) throws {
        do {
            try eventually(within: seconds, "readiness") {
                guard isRunning else { throw TestSupportError("it has ended") }
                if port == 0 { port = loggedPort ?? 0 }
                return port != 0 && (try? send(.get("/ready")))?.status == 200
            }
        } catch {
            throw TestSupportError("\(executable.rawValue): \(error): \(log)")
        }
    }

    /// The port that the process has logged since its last launch.
    private var loggedPort: Int? {
        let text = String(decoding: wholeLog.utf8.dropFirst(earlierLogSize), as: UTF8.self)
        return text.firstMatch(of: /listening.*127\.0\.0\.1:(\d+)\D/).flatMap { Int($0.1) }
    }

    /// Kills it like `kill -9`.
    package func killNow() { program?.killNow() }

    /// Deletes the data of an ingester that does not run.
    package func loseDisk() throws { try FileManager.default.removeItem(atPath: dataDirectory) }

    /// Gives each of two ingesters the RPC address of the other, from the next start on.
    package func swapAddress(with other: EngramProcess) {
        for flag in ["--rpc-listen", "--ring-advertise"] {
            guard let own = arguments.firstIndex(of: flag),
                let theirs = other.arguments.firstIndex(of: flag)
            else { preconditionFailure("an ingester has no \(flag)") }
            swap(&arguments[own + 1], &other.arguments[theirs + 1])
        }
    }

    /// Changes the value of a flag that is already among the arguments; the change takes effect at the next start.
    package func set(_ flag: String, to value: String) {
        guard let index = arguments.firstIndex(of: flag) else { preconditionFailure("no \(flag)") }
        arguments[index + 1] = value
    }

    package func terminate() { program?.send(SIGTERM) }

    /// Suspends it, as if the machine hung: connections stay open, and nothing is answered.
    package func pause() { program?.send(SIGSTOP) }

    package func resume() { program?.send(SIGCONT) }

    package func hangUp() { program?.send(SIGHUP) }

    package func interrupt() { program?.send(SIGINT) }

    package func exitStatus(within seconds: Double = 60) throws -> Int32 {
        try running.exitStatus(within: seconds)
    }

    /// - Returns: The exit status after SIGTERM.
    package func stop(within seconds: Double = 60) throws -> Int32 {
        terminate()
        return try exitStatus(within: seconds)
    }

    package func peakSize() throws -> Int { try running.peakSize() }

    /// Resident bytes of the executable and other files, which the system can drop.
    package func fileSize() throws -> Int { try running.size("RssFile") }

    package func processorTime() throws -> Double { try running.processorTime() }

    package func resetPeakSize() throws { try running.resetPeakSize() }

    package func threadNames() throws -> [String] { try running.threadNames() }

    private var running: RunningProgram {
        get throws {
            guard let program else { throw TestSupportError("it was never started") }
            return program
        }
    }

    package func send(_ request: HTTPRequest) throws -> HTTPAnswer {
        try HTTPConnection.send(request, port: port)
    }

    package func queries(tenant: String? = nil) -> QueryClient {
        QueryClient(port: port, tenant: tenant)
    }

    /// Flushes everything in memory.
    package func flush() throws {
        let answer = try send(.post("/ingester/flush"))
        guard answer.isSuccess else {
            throw TestSupportError("flush: \(answer.status) \(answer.text)")
        }
    }

    /// Starts `engram compact` on its store; the output goes to the file `compact` of ``folder``.
    package func compact() throws -> RunningProgram {
        try RunningProgram(
            command: [try executable.path, "compact", "--data-directory", dataDirectory],
            log: folder.file("compact")
        )
    }

    /// The value of one of its own metrics, summed over its labels.
    package func metric(_ name: String, where part: String = "") throws -> Double {
        let lines = try send(.get("/metrics")).text.split(separator: "\n")
        let own = lines.filter { line in
            line.hasPrefix(name + " ")
                || line.hasPrefix(name + "{") && (part.isEmpty || line.contains(part))
        }
        guard !own.isEmpty else { throw TestSupportError("no metric \(name)") }
        return own.compactMap { $0.split(separator: " ").last.flatMap { Double($0) } }.reduce(0, +)
    }
}
