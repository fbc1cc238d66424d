internal import ArgumentParser
internal import Foundation
internal import QueryScripts

/// `engram test-promql`.
struct TestPromQLCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "test-promql",
        abstract: "Run test scripts in the promqltest language.",
        discussion: """
            Prints each failed case with the expected and the actual result. The status is 1 if a \
            case fails or a file cannot be read.
            """
    )

    @Option(
        parsing: .unconditional,
        help: """
            Where the samples are: memory, head, blocks, or split between a head and blocks. Without \
            it, each case runs on all four, and passes if it passes on all.
            """,
        completion: .list(ScriptStorage.allCases.map(\.rawValue)),
        transform: { name in
            guard let storage = ScriptStorage(rawValue: name) else {
                throw ValidationError("expected memory, head, blocks or split")
            }
            return storage
        }
    )
    var storage: ScriptStorage?

    @Argument(help: "Scripts to run.", completion: .file())
    var files: [String]

    func validate() throws {
        guard let option = files.first(where: { $0.hasPrefix("--") }) else { return }
        throw ValidationError("unknown option \(option)")
    }

    func run() async throws {
        let runner = ScriptRunner(storages: storage.map { [$0] } ?? ScriptStorage.allCases)
        var (passed, failed) = (0, 0)
        var isComplete = true
        for path in files {
            do throws(CommandFailure) {
                let report = await runner.run(try TextFile.read(path), name: path)
                for failure in report.failures { print(failure) }
                passed += report.passed
                failed += report.failed
            } catch {
                printError("Error: cannot read \(path): \(error)\n")
                isComplete = false
            }
        }
        print("\(passed) passed, \(failed) failed")
        guard failed == 0, isComplete else { throw ArgumentParser.ExitCode.failure }
    }
}
