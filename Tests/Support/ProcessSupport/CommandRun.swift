import TestSupport

/// The result of running an `engram` command until it exits.
package struct CommandRun: Equatable {
    package let status: Int32
    /// The last part of the command's standard output and standard error.
    package let text: String

    package init(status: Int32, text: String) {
        self.status = status
        self.text = text
    }

    package init(_ arguments: [String], environment: [String: String] = [:]) throws {
        let folder = try ScratchFolder("command")
        let program = try RunningProgram(
            command: [try Executable.engram.path] + arguments,
            environment: environment,
            log: folder.file("log")
        )
        // The limit only catches a hang: a debug build may compute for long, and shares the cores with other tests.
        status = try program.exitStatus(within: 300)
        text = folder.tail(of: "log")
    }

    /// Runs `engram doctor` for a cluster.
    ///
    /// If the ring is empty or unreadable, the command contacts the server at `http.listen`. That setting gets an
    /// unused port here, so that the command cannot reach a server that a developer is running.
    package static func doctor(_ arguments: [String]) throws -> CommandRun {
        try CommandRun(
            ["doctor", "--http-listen", "127.0.0.1:\(try LoopbackPort.free())"] + arguments
        )
    }
}
