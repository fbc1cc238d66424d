internal import ArgumentParser
internal import BlockInspection
internal import CHashing
internal import Foundation
internal import MetricsModel
internal import PromQL
internal import QueryClient
internal import Ruling

extension RulesCommand {
    /// `engram rules diff`.
    struct Diff: ServerCommand {
        static let configuration = CommandConfiguration(
            abstract: "Show what a push would change.",
            discussion: """
                Compares rule files with the rules on the server. Groups get their namespaces as \
                in engram rules push. The status is 1 if there is a difference.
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
    struct Push: ServerCommand {
        static let configuration = CommandConfiguration(
            abstract: "Make the rules on the server the same as in files.",
            discussion: """
                The namespace of a group is the field namespace of its file, NAMESPACE/NAME of its \
                PrometheusRule, or else the name of its file without the ending. In these \
                namespaces, groups that appear in none of the files are deleted from the server. \
                Other namespaces stay as they are.
                """
        )

        @OptionGroup var options: ServerOptions

        @Argument(help: "Rule files.", completion: .file())
        var files: [String]

        func run() async throws {
            let server = try RuleServer(options)
            let changes = try await RuleChange.changes(by: files, on: server)
            for change in changes {
                do {
                    try await change.apply(on: server)
                } catch {
                    throw CommandFailure("\(change): \(error)")
                }
                print(change)
            }
            printError(RuleChange.summary(of: changes) + "\n")
        }
    }

    /// `engram rules pull`.
    struct Pull: ServerCommand {
        static let configuration = CommandConfiguration(
            abstract: "Write the rules on the server to files.",
            discussion: """
                Writes a file for each namespace, such as NAMESPACE.yml. If a namespace is not a \
                valid file name, the file name is escaped, and the file's namespace field holds \
                the original name.
                """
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
            for (key, groups) in try RuleGroupDocument.namespaces(yaml).sorted(by: {
                $0.key < $1.key
            }) {
                let name = Self.fileName(of: key.string)
                let path = "\(folder)/\(name).yml"
                try RuleGroupDocument.file(groups, namespace: name == key.string ? nil : key.string)
                    .write(toFile: path, atomically: true, encoding: .utf8)
                print(TerminalText.field("\(path): groups: \(groups.count)"))
            }
        }

        /// Returns a unique file name for a namespace; the name contains no slash and does not begin with a dot.
        static func fileName(of namespace: String) -> String {
            var bytes: [UInt8] = []
            for byte in namespace.utf8 {
                let isSpecial =
                    "/%".utf8.contains(byte) || byte < 0x20
                    || bytes.isEmpty && byte == UInt8(ascii: ".")
                bytes += isSpecial ? Array(String(format: "%%%02X", byte).utf8) : [byte]
            }
            // File names are limited to 255 bytes, so leave room for the extension and a temporary file's suffix.
            guard bytes.count > 200 else { return String(decoding: bytes, as: UTF8.self) }
            let digest = String(engram_xxh3_64(bytes, bytes.count), radix: 16)
            return String(decoding: bytes.prefix(180), as: UTF8.self) + "%-" + digest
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
    /// The group's YAML from the file; nil if the group is in no file and must be deleted.
    var document: String?
    var isNew = false

    private var sign: String { document == nil ? "-" : isNew ? "+" : "~" }

    var description: String { TerminalText.field("\(sign) \(namespace)/\(group)") }

    /// What a push has done: `7 groups created, 1 group deleted`.
    static func summary(of changes: [RuleChange]) -> String {
        let parts = [("+", "created"), ("~", "changed"), ("-", "deleted")].compactMap {
            sign,
            verb in
            let count = changes.count { $0.sign == sign }
            return count == 0 ? nil : "\(count.of("group")) \(verb)"
        }
        return parts.isEmpty ? "The server has these rules already." : parts.joined(separator: ", ")
    }

    func apply(on server: RuleServer) async throws {
        let environment = ProcessInfo.processInfo.environment
        if let document {
            try await server.write(
                document,
                to: namespace,
                environment: environment
            )
        } else {
            let warnings = try await server.delete(group, from: namespace, environment: environment)
            for warning in warnings { RulesCommand.warn(warning) }
        }
    }

    /// The changes that make the server's rule groups match the files; namespaces that are not in the files are
    /// ignored.
    static func changes(by files: [String], on server: RuleServer) async throws -> [RuleChange] {
        let wanted = try groups(in: files)
        let yaml = try await server.groups(environment: ProcessInfo.processInfo.environment)
        let present = try RuleGroupDocument.namespaces(yaml)
        return wanted.sorted { $0.key < $1.key }.flatMap { namespace, groups in
            changes(in: namespace.string, from: present[namespace] ?? [], to: groups)
        }
    }

    /// Reads the rule groups of the files by namespace; groups without rules are omitted, because a server does not
    /// store them.
    private static func groups(in files: [String]) throws -> [ByteString: [RuleGroupDocument]] {
        var groups: [ByteString: [RuleGroupDocument]] = [:]
        var origins: [[ByteString]: String] = [:]
        for path in files {
            let stem = URL(fileURLWithPath: path).deletingPathExtension().lastPathComponent
            let parts = try RulesCommand.file(at: path).parts
            if parts.isEmpty { groups[ByteString(stem), default: []] += [] }
            for part in parts {
                let namespace = ByteString(part.namespace ?? stem)
                groups[namespace, default: []] += part.documents.filter { !$0.group.rules.isEmpty }
                for group in part.documents.map(\.group) {
                    let name = TerminalText.field("\(namespace)/\(group.name)")
                    if let other = origins.updateValue(
                        path,
                        forKey: [namespace, ByteString(group.name)]
                    ) {
                        throw CommandFailure(
                            "the group \(name) is in \(other) and in \(path); rename one"
                        )
                    }
                    if group.rules.isEmpty {
                        RulesCommand.warn("\(path): \(name) has no rules, and is left out")
                    }
                }
            }
        }
        return groups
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
