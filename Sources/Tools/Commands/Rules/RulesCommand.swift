internal import ArgumentParser
internal import Foundation
internal import Glibc
internal import Machine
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
                Prints everything that is wrong with line, rule and reason. The status is 1 if
                there is a mistake or a file cannot be read.
                """
        )

        @Argument(help: "Rule files.", completion: .file())
        var files: [String]

        func run() throws {
            var isGood = true
            for path in files {
                do {
                    let groups = try RulesCommand.groups(in: path)
                    let count = groups.reduce(0) { $0 + $1.rules.count }
                    print("\(path): groups: \(groups.count), rules: \(count)")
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
                The files have the format of `promtool test rules`. Prints each failed check with
                the expected and the actual result. The status is 1 if a check fails or a file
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

    /// The groups of a rule file; prints its warnings.
    static func groups(in path: String) throws -> [RuleGroup] {
        let text = try read(path)
        do throws(RuleFileError) {
            let file = try RuleFile(yaml: text, features: .all)
            for warning in file.warnings { StandardError.write("warning: \(path):\(warning)\n") }
            return file.groups
        } catch {
            throw failure(error, in: path)
        }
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
        let groups = try file.ruleFiles.flatMap { name in
            let pattern = name.hasPrefix("/") ? name : folder + "/" + name
            return try paths(matching: pattern).flatMap(RulesCommand.groups)
        }
        return await RuleTestRun(file, groups: groups).run()
    }

    /// The files that a pattern such as `rules/*.yml` matches.
    private static func paths(matching pattern: String) throws -> [String] {
        var found = glob_t()
        defer { globfree(&found) }
        guard glob(pattern, 0, nil, &found) == 0 else {
            throw CommandFailure("cannot read \(pattern): no such file or directory")
        }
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
