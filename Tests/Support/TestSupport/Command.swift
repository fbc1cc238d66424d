import Foundation

/// A program that a test runs to its end.
package enum Command {
    /// Runs the program and returns its standard output.
    ///
    /// - Throws: ``TestSupportError`` with the program's standard error if it fails.
    @discardableResult
    package static func run(_ command: [String]) throws -> String {
        let process = Process()
        let output = Pipe()
        let errors = FileManager.default.temporaryDirectory
            .appendingPathComponent("engram-test-\(UUID().uuidString).err")
        try Data().write(to: errors)
        defer { try? FileManager.default.removeItem(at: errors) }
        process.executableURL = URL(fileURLWithPath: "/usr/bin/env")
        process.arguments = command
        // The executables refuse unknown variables that begin with `ENGRAM_`, such as those of a nightly run.
        process.environment = ProcessInfo.processInfo.environment.filter {
            !$0.key.hasPrefix("ENGRAM_")
        }
        process.currentDirectoryURL = URL(fileURLWithPath: "/")
        process.standardInput = FileHandle.nullDevice
        process.standardOutput = output
        process.standardError = try FileHandle(forWritingTo: errors)
        try process.runWithAllSignals()
        let text = String(
            decoding: output.fileHandleForReading.readDataToEndOfFile(),
            as: UTF8.self
        )
        process.waitUntilExit()
        guard process.terminationStatus == 0 else {
            let message = (try? String(contentsOf: errors, encoding: .utf8)) ?? ""
            throw TestSupportError("\(command.joined(separator: " ")): \(message)")
        }
        return text
    }

    /// The path of the program, or nil if it is not installed.
    package static func find(_ name: String) -> String? {
        let path = ProcessInfo.processInfo.environment["PATH"] ?? ""
        let folders =
            path.split(separator: ":").map(String.init) + ["/usr/sbin", "/usr/local/sbin"]
        return folders.map { $0 + "/" + name }
            .first { FileManager.default.isExecutableFile(atPath: $0) }
    }
}
