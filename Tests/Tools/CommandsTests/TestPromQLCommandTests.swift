import ArgumentParser
import Foundation
import Testing

@testable import Commands

@Suite struct TestPromQLCommandTests {
    /// Writes a script to a temporary file, and runs the command on that file.
    private func run(_ bytes: [UInt8]) async throws {
        let path = FileManager.default.temporaryDirectory
            .appendingPathComponent("engram-script-\(UUID().uuidString).test")
        try Data(bytes).write(to: path)
        defer { try? FileManager.default.removeItem(at: path) }
        try await TestPromQLCommand.parse(["--storage", "memory", path.path]).run()
    }

    @Test func `scripts that Windows has saved are run, and other encodings are an error`()
        async throws
    {
        let text = "eval instant at 0 1 + 1\r\n  2\r\n"
        try await run([0xEF, 0xBB, 0xBF] + text.utf8)
        try await run([0xFF, 0xFE] + text.utf8.flatMap { [$0, 0] })
        await #expect(throws: ArgumentParser.ExitCode.failure) {
            try await run(Array(text.utf8) + [0x23, 0xFC])
        }
    }
}
