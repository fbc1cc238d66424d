import ProcessSupport
import TestSupport

/// A YAML example from the manual, whose top-level keys determine which kind of file it is.
struct YAMLSnippet {
    let text: String

    /// The top-level keys that the manual uses for the files of other programs.
    private static let foreignKeys: [String: Set<Substring>] = [
        "Prometheus": ["global", "scrape_configs", "remote_write", "remote_read"],
        "Kubernetes": ["apiVersion", "kind", "metadata", "spec"],
        "OpenTelemetry Collector": ["receivers", "processors", "exporters", "service"],
        "Helm": ["ingress"],
    ]
    private static let ruleKeys: Set<Substring> = ["groups", "objectives"]
    private static let overridesKeys: Set<Substring> = [
        "overrides", "api_allowed_limits", "hard_limits", "hard_overrides",
    ]

    /// The kind of file that the top-level keys indicate.
    ///
    /// A snippet that fits no other kind counts as an Engram configuration. ``check()`` then fails if the snippet has
    /// keys that Engram does not know.
    var kind: Kind {
        let keys = Set(text.matches(of: /(?m)^([^\s#:-][^\s:]*):/).map(\.1))
        guard !keys.isEmpty else { return .configuration }
        if keys.isSubset(of: Self.ruleKeys) { return .rules }
        if keys.isSubset(of: Self.overridesKeys) { return .overrides }
        let isForeign = Self.foreignKeys.values.contains { keys.isSubset(of: $0) }
        return isForeign ? .foreign : .configuration
    }

    /// Has `engram` check the snippet, unless the snippet is for another program; this starts no server.
    ///
    /// - Throws: ``TestSupportError`` with the message of `engram`.
    func check() throws {
        guard let arguments = kind.checkArguments else { return }
        let (folder, authority) = (try ScratchFolder("snippet"), try TestAuthority())
        defer { withExtendedLifetime((folder, authority)) {} }
        try folder.write(replacingFiles(in: folder, authority: authority), to: "snippet.yml")
        try Command.run(
            ["env", "-i", Executable.engram.path] + arguments + [folder.file("snippet.yml")]
        )
    }

    /// Returns the snippet with each file path replaced by that of a valid file, because the check opens these files.
    private func replacingFiles(in folder: ScratchFolder, authority: TestAuthority) throws -> String
    {
        let issued = try authority.issue("engram")
        try folder.write("secret", to: "token")
        try folder.write("overrides: {}", to: "overrides")
        try folder.write(
            "[default]\naws_access_key_id=a\naws_secret_access_key=b\n",
            to: "credentials"
        )
        let filesByKeySuffix = [
            "TrustRoots": authority.trustRoots, "Certificate": issued.certificate,
            "tlsKey": issued.key, "Token": folder.file("token"),
            "overrides": folder.file("overrides"), "credentials": folder.file("credentials"),
        ]
        return try text.replacing(/(\w+)File: [^\s,}]+/) { match -> String in
            guard let file = filesByKeySuffix.first(where: { match.1.hasSuffix($0.key) }) else {
                throw TestSupportError("YAMLSnippet has no file for \(match.0)")
            }
            return "\(match.1)File: \(file.value)"
        }
    }

    enum Kind: CaseIterable {
        case configuration, overrides, rules, foreign

        /// The arguments of `engram` before the path of the file; nil for the file of another program.
        var checkArguments: [String]? {
            switch self {
            case .configuration: ["--check-config", "--config"]
            case .overrides: ["--check-config", "--limits-overrides-file"]
            case .rules: ["rules", "check"]
            case .foreign: nil
            }
        }
    }
}
