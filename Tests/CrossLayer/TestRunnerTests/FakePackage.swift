import Foundation
import TestSupport
import Testing

/// A package in a temporary folder whose test program is a shell script.
final class FakePackage {
    private static let program = #"""
        #!/usr/bin/env bash
        cd "$(dirname "$0")/../.."
        [[ $3 == --list-tests ]] && exec cat listing
        [[ $4 =~ [A-Za-z]+Tests ]]
        target=${BASH_REMATCH[0]}
        echo "$target ${*:4}" >>starts
        cat "$target.events" >"${!#}"
        source "./$target.ending"
        """#

    private let folder = FileManager.default.temporaryDirectory
        .appending(path: "engram-\(UUID().uuidString)")
    private var listing = ""

    init() throws {
        let path = ".build/debug/engramPackageTests.xctest"
        try write(Self.program, to: path + ".text")
        // Let `install` create the executable. If this process wrote it, a child process of another test could inherit
        // the open file, and a file that is open for writing cannot be executed.
        let file = folder.appending(path: path).path
        try Command.run(["install", file + ".text", file])
    }

    deinit { try? FileManager.default.removeItem(at: folder) }

    /// Adds a built target.
    ///
    /// - Parameters:
    ///   - layer: Its folder in `Tests`.
    ///   - ending: The shell commands that its process runs after it has written the events.
    func add(
        _ target: String = "ATests",
        in layer: String = "Core",
        sourceSize: Int = 1,
        events: [FakeEvent] = [.started("good"), .ended("good"), .runEnded],
        ending: String = "exit 0"
    ) throws {
        try write(String(repeating: " ", count: sourceSize), to: "Tests/\(layer)/\(target)/A.swift")
        try write(FakeEvent.stream(events, target: target), to: target + ".events")
        try write(ending, to: target + ".ending")
        listing += "\(target).good\n"
        try write(listing, to: "listing")
    }

    /// Runs `scripts/run-tests` with one process at a time.
    func run(_ arguments: String..., isCI: Bool = false, targets: String = "") throws -> Run {
        try write("", to: "starts")
        let command = [
            "CI=\(isCI ? "true" : "")", "TMPDIR=\(folder.path)",
            "ENGRAM_TEST_TARGETS=\(targets)",
            "bash", "-c", #""$@" 2>&1; echo $?"#, "-", Checkout.file("scripts/run-tests").path,
            "--package", folder.path, "--jobs", "1",
        ]
        var output = try Command.run(command + arguments).split(separator: "\n")
            .map { $0.trimmingCharacters(in: .whitespaces) }
        let status = try #require(output.popLast().flatMap { Int($0) })
        return Run(status: status, lines: output, starts: try lines(of: "starts"))
    }

    func write(_ text: String, to path: String) throws {
        let file = folder.appending(path: path)
        try FileManager.default.createDirectory(
            at: file.deletingLastPathComponent(),
            withIntermediateDirectories: true
        )
        try Data(text.utf8).write(to: file)
    }

    func lines(of path: String) throws -> [String] {
        try String(contentsOf: folder.appending(path: path), encoding: .utf8)
            .split(separator: "\n").map(String.init)
    }

    struct Run {
        var status: Int
        /// The output without indentation and empty lines.
        var lines: [String]
        /// The target and the arguments of each test process, in the order of their starts.
        var starts: [String]

        var targets: [String] { starts.map { String($0.prefix { $0 != " " }) } }

        /// The last line without the times.
        var verdict: String? { lines.last?.replacing(#/ in [0-9.]+ s, .* of CPU$/#, with: "") }

        /// The lines that follow a heading.
        func lines(below heading: String, count: Int) -> [String] {
            Array(lines.drop { $0 != heading }.dropFirst().prefix(count))
        }
    }
}
