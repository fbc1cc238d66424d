internal import ArgumentParser
internal import Foundation
internal import MetricsModel
internal import PromQL
internal import QueryClient
internal import Ruling

extension RulesCommand {
    /// `engram rules diff`.
    struct Diff: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Show what a push would change.",
            discussion: """
                Compares rule files with the server. The name of a file without its ending is the
                namespace of its groups. The status is 1 if there is a difference.
                """
        )

        @OptionGroup var options: ServerOptions

        @Argument(help: "Rule files.", completion: .file())
        var files: [String]

        func run() async throws {
            let changes = try await RuleChange.changes(by: files, on: try RuleServer(options))
            for change in changes { print(change) }
            guard changes.isEmpty else { throw ArgumentParser.ExitCode.failure }
        }
    }

    /// `engram rules push`.
    struct Push: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Make the rules on the server the same as in files.",
            discussion: """
                The name of a file without its ending is the namespace of its groups. Groups of
                these namespaces that are in no file are deleted; other namespaces stay as they
                are.
                """
        )

        @OptionGroup var options: ServerOptions

        @Argument(help: "Rule files.", completion: .file())
        var files: [String]

        func run() async throws {
            let server = try RuleServer(options)
            for change in try await RuleChange.changes(by: files, on: server) {
                let environment = ProcessInfo.processInfo.environment
                if let document = change.document {
                    try await server.write(
                        document,
                        to: change.namespace,
                        environment: environment
                    )
                } else {
                    try await server.delete(
                        change.group,
                        from: change.namespace,
                        environment: environment
                    )
                }
                print(change)
            }
        }
    }

    /// `engram rules pull`.
    struct Pull: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Write the rules on the server to files.",
            discussion: "Writes a file for each namespace, such as NAMESPACE.yml."
        )

        @OptionGroup var options: ServerOptions

        @Argument(help: "The folder for the files.", completion: .directory)
        var folder: String

        func run() async throws {
            let environment = ProcessInfo.processInfo.environment
            let yaml = try await RuleServer(options).groups(environment: environment)
            try FileManager.default.createDirectory(
                atPath: folder,
                withIntermediateDirectories: true
            )
            for (key, groups) in try RuleGroupDocument.namespaces(yaml) {
                let namespace = key.string
                guard !namespace.contains("/"), !namespace.hasPrefix(".") else {
                    throw CommandFailure(
                        "the namespace \"\(namespace)\" cannot be the name of a file"
                    )
                }
                let path = "\(folder)/\(namespace).yml"
                try RuleGroupDocument.yaml([("groups", groups.map(\.yaml))])
                    .write(toFile: path, atomically: true, encoding: .utf8)
                print("\(path): groups: \(groups.count)")
            }
        }
    }
}

extension RuleServer {
    init(_ options: ServerOptions) throws {
        self.init(try options.server)
        tenant = options.tenant
        token = try options.token
    }
}

/// A difference between rule files and a server.
private struct RuleChange: CustomStringConvertible {
    var namespace: String
    var group: String
    /// The group in the file; nil if it has none.
    var document: String?
    var isNew = false

    var description: String {
        let sign = document == nil ? "-" : isNew ? "+" : "~"
        return TerminalText.field("\(sign) \(namespace)/\(group)")
    }

    /// What has to change on a server so that the namespaces of the files have the groups in them.
    static func changes(by files: [String], on server: RuleServer) async throws -> [RuleChange] {
        var wanted: [ByteString: [RuleGroupDocument]] = [:]
        for path in files {
            let namespace = URL(fileURLWithPath: path).deletingPathExtension().lastPathComponent
            // Checks the file as a whole, and prints its warnings.
            _ = try RulesCommand.groups(in: path)
            let text = try RulesCommand.read(path)
            do throws(RuleFileError) {
                wanted[ByteString(namespace), default: []] += try RuleGroupDocument.groups(
                    inFile: text,
                    features: .all
                )
            } catch {
                throw CommandFailure(
                    error.problems.map { "\(path):\($0)" }.joined(separator: "\n")
                )
            }
        }
        let yaml = try await server.groups(environment: ProcessInfo.processInfo.environment)
        let present = try RuleGroupDocument.namespaces(yaml)
        return wanted.sorted { $0.key < $1.key }.flatMap { namespace, groups in
            changes(in: namespace.string, from: present[namespace] ?? [], to: groups)
        }
    }

    private static func changes(
        in namespace: String,
        from present: [RuleGroupDocument],
        to wanted: [RuleGroupDocument]
    ) -> [RuleChange] {
        let known = Dictionary(present.map { (ByteString($0.group.name), $0.yaml) }) { first, _ in
            first
        }
        let names = Set(wanted.map { ByteString($0.group.name) })
        let written = wanted.filter {
            known[bytesOf: $0.group.name]?.hasSameBytes(as: $0.yaml) != true
        }.map { document in
            RuleChange(
                namespace: namespace,
                group: document.group.name,
                document: document.yaml,
                isNew: known[bytesOf: document.group.name] == nil
            )
        }
        let deleted = known.keys.filter { !names.contains($0) }.sorted()
            .map { RuleChange(namespace: namespace, group: $0.string) }
        return written + deleted
    }
}
