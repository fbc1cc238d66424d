internal import ArgumentParser
internal import Foundation
internal import Glibc
internal import Machine
internal import MetricsModel
internal import PromQL
internal import RuleScripts
internal import Ruling

/// `engram rules`.
struct RulesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rules",
        abstract: "Check, test and send files with recording and alerting rules.",
        subcommands: [Check.self, Test.self, Diff.self, Push.self, Pull.self, Backfill.self]
    )

    /// `engram rules check`.
    struct Check: ParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Check rule files.",
            discussion: """
                Prints each mistake with its line, its rule and the reason. The status is 1 if \
                there is a mistake or a file cannot be read.
                """
        )

        @Argument(help: "Rule files; - is the standard input.", completion: .file())
        var files: [String]

        func run() throws {
            var isGood = true
            for path in files {
                do {
                    let groups = try RulesCommand.groups(in: path)
                    let count = groups.reduce(0) { $0 + $1.rules.count }
                    let objectives = groups.count { $0.objective != nil }
                    print(
                        "\(path): groups: \(groups.count), rules: \(count)"
                            + (objectives > 0 ? ", objectives: \(objectives)" : "")
                    )
                    fflush(nil)
                } catch {
                    printError("\(error)\n")
                    isGood = false
                }
            }
            guard isGood else { throw ArgumentParser.ExitCode.failure }
        }
    }

    /// `engram rules test`.
    struct Test: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Run unit tests of rules.",
            discussion: """
                The files have the format of `promtool test rules`. Prints each failed check with \
                the expected and the actual result. The status is 1 if a check fails or a file \
                cannot be read.
                """
        )

        @Argument(help: "Files with tests.", completion: .file())
        var files: [String]

        func run() async throws {
            var isGood = true
            for path in files {
                do {
                    let (failures, count) = try await RulesCommand.test(path)
                    for failure in failures { print("\(path): \(failure)") }
                    if failures.isEmpty { print("\(path): \(count) checks passed") }
                    isGood = isGood && failures.isEmpty
                } catch {
                    printError("\(error)\n")
                    isGood = false
                }
            }
            guard isGood else { throw ArgumentParser.ExitCode.failure }
        }
    }

    static func groups(in path: String) throws -> [RuleGroup] { try file(at: path).groups }

    /// Reads a rule file, and prints its warnings.
    static func file(at path: String) throws -> RuleFile {
        let text = try read(path)
        do throws(RuleFileError) {
            let file = try RuleFile(yaml: text, features: .all)
            for warning in file.warnings { warn("\(path):\(warning)") }
            return file
        } catch {
            throw failure(error, in: path)
        }
    }

    static func warn(_ text: String) {
        StandardError.write("warning: \(TerminalText.field(text))\n")
    }

    private static func failure(_ error: RuleFileError, in path: String) -> CommandFailure {
        CommandFailure(error.problems.map { "\(path):\($0)" }.joined(separator: "\n"))
    }

    fileprivate static func test(
        _ path: String
    ) async throws -> (failures: [String], checkCount: Int) {
        let file: RuleTestFile
        do {
            file = try RuleTestFile(yaml: try read(path))
        } catch let error as RuleFileError {
            throw failure(error, in: path)
        }
        let folder = URL(fileURLWithPath: path).deletingLastPathComponent().path
        var seen: Set<ByteString> = []
        let groups = try file.ruleFiles.flatMap { name in
            let pattern = name.hasPrefix("/") ? name : folder + "/" + name
            let paths = paths(matching: pattern)
            if paths.isEmpty { warn("\(path): no file matches \(pattern)") }
            return try paths.filter { seen.insert(ByteString($0)).inserted }.flatMap(
                RulesCommand.groups
            )
        }
        let run = RuleTestRun(file, groups: groups)
        for name in run.unknownAlerts { warn("\(path): there is no alert \(name)") }
        return await run.run()
    }

    /// The files that a pattern such as `rules/*.yml` matches.
    private static func paths(matching pattern: String) -> [String] {
        var found = glob_t()
        defer { globfree(&found) }
        guard glob(pattern, 0, nil, &found) == 0 else { return [] }
        return (0..<Int(found.gl_pathc)).compactMap { index in
            found.gl_pathv[index].map { String(cString: $0) }
        }
    }

    static func read(_ path: String) throws -> String {
        do throws(CommandFailure) {
            return try TextFile.read(path)
        } catch {
            throw CommandFailure("cannot read \(path): \(error)")
        }
    }
}
