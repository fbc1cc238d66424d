internal import ArgumentParser
internal import Foundation
internal import Limits
internal import MetricsModel

/// `engram tenants overrides`.
struct TenantsCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "tenants",
        abstract: "Show or change the limits of a tenant.",
        usage: """
            engram tenants overrides show TENANT
            engram tenants overrides set TENANT '{"ingestion_rate": 50000, "max_series_per_user": null}'
            engram tenants overrides clear TENANT
            engram tenants overrides history TENANT
            engram tenants overrides rollback TENANT --version N
            """,
        discussion: """
            show      Prints the limits that the store has for the tenant, as JSON.
            set       Sets the limits in a JSON object, removes the limits that are null
                      there, and keeps the others.
            clear     Removes all limits of the tenant from the store.
            history   Prints all versions, newest first: when, who, why, and each change.
            rollback  Restores the limits of an earlier version, as a new version.

            Servers apply a change within limits.overridesReloadInterval. You can set all
            limits here, whatever api_allowed_limits says; hard limits apply if
            --limits-overrides-file names the file that has them.
            """
    )

    private static let actions = ["show", "set", "clear", "history", "rollback"]

    @Argument(help: "overrides.", completion: .list(["overrides"]))
    var subject: String

    @Argument(help: "show, set, clear, history or rollback.", completion: .list(actions))
    var action: String

    @Argument(help: "The name of the tenant.")
    var tenant: String

    @Argument(help: "With set: a JSON object of limits.")
    var limits: String?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("With rollback: a version that history shows.", valueName: "n")
    )
    var version: Int64?

    @Option(parsing: .unconditional, help: ArgumentHelp("Who makes the change.", valueName: "name"))
    var author = ProcessInfo.processInfo.userName

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("Why the change is made.", valueName: "text")
    )
    var comment = ""

    @OptionGroup var flags: ConfigurationFlags

    func validate() throws {
        guard subject == "overrides" else {
            throw ValidationError("\"\(subject)\" is not a command; the only command is overrides")
        }
        guard Self.actions.contains(action) else {
            throw EngramCommand.refusal(of: action, commands: Self.actions)
        }
        if action == "set", limits == nil {
            throw ValidationError("set needs a JSON object of limits")
        }
        if action != "set", let limits {
            throw ValidationError("unexpected argument \"\(limits)\"")
        }
        if action == "rollback", version ?? 0 < 1 {
            throw ValidationError("rollback needs --version N, a version that history shows")
        }
    }

    func run() async throws {
        try await StoreAccess.open(flags.arguments) { access in
            do {
                print(try await result(access.overridesEditor), terminator: "")
            } catch let error as OverridesError {
                throw CommandFailure(error.text)
            }
        }
    }

    private func result(_ editor: some OverridesEditing) async throws -> String {
        let tenant = try TenantID(tenant)
        let edit: OverridesEdit
        switch (action, limits, version) {
        case ("set", let limits?, _): edit = .merge(json: limits)
        case ("clear", _, _): edit = .removeAll
        case ("rollback", _, let version?): edit = .restore(version: version)
        case ("history", _, _): return try await history(of: tenant, editor)
        default:
            let newest = try await editor.history(of: tenant, before: nil, limit: 1).first
            return (newest?.document ?? "{}") + "\n"
        }
        let version = try await editor.edit(
            edit,
            of: tenant,
            expectedVersion: nil,
            author: author,
            comment: comment
        )
        return "the limits of \(tenant) have version \(version)\n"
    }

    private func history(
        of tenant: TenantID,
        _ editor: some OverridesEditing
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
                    version.comment.isEmpty ? "\n" : "  \(TerminalText.field(version.comment))\n"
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

extension OverridesError {
    /// For people at a terminal.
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
