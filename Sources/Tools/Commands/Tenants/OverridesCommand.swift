internal import ArgumentParser
internal import Foundation
internal import Limits
internal import MetricsModel

/// `engram tenants overrides`.
struct OverridesCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "overrides",
        abstract: "Show or change a tenant's limit overrides in the store.",
        discussion: """
            Servers apply a change within limits.overridesReloadInterval. You can set all limits \
            here, regardless of api_allowed_limits. Hard limits apply only if \
            the setting limits.overridesFile names the file that defines them.
            """,
        subcommands: [Show.self, Set.self, Clear.self, History.self, Rollback.self]
    )

    func run() throws { throw Self.missingSubcommand }

    /// `engram tenants overrides show`.
    struct Show: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Print the limits as JSON.")

        @Argument(help: "The name of the tenant.")
        var tenant: String

        @OptionGroup var flags: ConfigurationFlags

        func run() async throws {
            try await printResult(flags) { editor in
                let newest = try await editor.history(
                    of: try TenantID(tenant),
                    before: nil,
                    limit: 1
                ).first
                return (newest?.document ?? "{}") + "\n"
            }
        }
    }

    /// `engram tenants overrides set`.
    struct Set: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Set some limits, and keep the others.",
            discussion: """
                A limit that is null is removed:
                  engram tenants overrides set a \\
                    '{"ingestion_rate": 50000, "max_series_per_user": null}'
                """
        )

        @Argument(help: "The name of the tenant.")
        var tenant: String

        @Argument(help: "A JSON object of limits.")
        var limits: String

        @OptionGroup var note: TenantsCommand.Note
        @OptionGroup var flags: ConfigurationFlags

        func run() async throws { try await edit(.merge(json: limits), of: tenant, note, flags) }
    }

    /// `engram tenants overrides clear`.
    struct Clear: AsyncParsableCommand {
        static let configuration = CommandConfiguration(abstract: "Remove all limits.")

        @Argument(help: "The name of the tenant.")
        var tenant: String

        @OptionGroup var note: TenantsCommand.Note
        @OptionGroup var flags: ConfigurationFlags

        func run() async throws { try await edit(.removeAll, of: tenant, note, flags) }
    }

    /// `engram tenants overrides history`.
    struct History: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Print all versions, newest first: when, who, why, and each change."
        )

        @Argument(help: "The name of the tenant.")
        var tenant: String

        @OptionGroup var flags: ConfigurationFlags

        func run() async throws {
            try await printResult(flags) { try await history(of: try TenantID(tenant), $0) }
        }

        private func history(
            of tenant: TenantID,
            _ editor: any OverridesEditing
        ) async throws -> String {
            var text = ""
            var before: Int64?
            repeat {
                let versions = try await editor.history(of: tenant, before: before, limit: 1000)
                for version in versions {
                    let time = Date(timeIntervalSince1970: Double(version.changedAt) / 1000)
                    text += "version \(version.version)  \(time.formatted(.iso8601))"
                    text += version.author.isEmpty ? "" : "  \(TerminalText.field(version.author))"
                    text +=
                        version.comment.isEmpty
                        ? "\n" : "  \(TerminalText.field(version.comment))\n"
                    for change in version.changes {
                        text +=
                            "    \(change.name): \(change.before ?? "not set") → "
                            + "\(change.after ?? "not set")\n"
                    }
                }
                before = versions.count == 1000 ? versions.last?.version : nil
            } while before != nil
            return text
        }
    }

    /// `engram tenants overrides rollback`.
    struct Rollback: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Restore the limits of an earlier version, as a new version."
        )

        @Argument(help: "The name of the tenant.")
        var tenant: String

        @OptionGroup var target: TenantsCommand.Target
        @OptionGroup var note: TenantsCommand.Note
        @OptionGroup var flags: ConfigurationFlags

        private var version: Int64 { target.version ?? 0 }

        func validate() throws {
            guard version > 0 else {
                throw ValidationError("rollback needs --version N, a version that history shows")
            }
        }

        func run() async throws {
            try await edit(.restore(version: version), of: tenant, note, flags)
        }
    }

    private static func edit(
        _ edit: OverridesEdit,
        of name: String,
        _ note: TenantsCommand.Note,
        _ flags: ConfigurationFlags
    ) async throws {
        try await printResult(flags, setsLimits: edit != .removeAll) { editor in
            let tenant = try TenantID(name)
            let version = try await editor.edit(
                edit,
                of: tenant,
                expectedVersion: nil,
                author: note.author,
                comment: note.comment
            )
            return "the limits of \(tenant) have version \(version)\n"
        }
    }

    /// - Parameter setsLimits: Whether `body` stores values that a hard limit may cap.
    private static func printResult(
        _ flags: ConfigurationFlags,
        setsLimits: Bool = false,
        _ body: (any OverridesEditing) async throws -> String
    ) async throws {
        try await StoreAccess.open(flags.arguments) { access in
            do {
                print(try await body(access.overridesEditor), terminator: "")
            } catch let error as OverridesError {
                throw CommandFailure(error.text)
            }
            guard setsLimits, !access.hasOverridesFile else { return }
            printError(
                "Warning: hard limits were not checked, because limits.overridesFile is not set; "
                    + "servers cap any value that exceeds a hard limit in their overrides file\n"
            )
        }
    }
}

extension OverridesError {
    /// The text to show in a terminal.
    fileprivate var text: String {
        switch self {
        case .refused(let message): message
        case .conflict(let current):
            "the limits were changed at the same time; they have version \(current) now"
        case .unknownVersion(let version): "the tenant has no version \(version)"
        case .unavailable(let cause): cause
        }
    }
}
