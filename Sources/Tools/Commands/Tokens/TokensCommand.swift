internal import ArgumentParser
internal import BlockInspection
internal import ClusterInterface
internal import Foundation
internal import MetricsModel

/// `engram tokens`.
struct TokensCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "tokens",
        abstract: "Create, list, revoke or explain access tokens.",
        discussion: """
            Servers ask for tokens if auth.mode is token. The scopes are:
              write   send samples
              read    query samples, and see limits and refused series
              rules   read and change recording and alerting rules
              admin   delete series, change limits, and operate servers

            Pages about a whole server need a token for all tenants: /metrics with the scope read, \
            and all others with admin.
            """,
        subcommands: [Create.self, List.self, Revoke.self, Explain.self]
    )

    // These options are declared here too, so that they may precede the subcommand.
    @OptionGroup(visibility: .private) private var definition: Definition
    @OptionGroup(visibility: .private) private var source: Source
    @OptionGroup(visibility: .private) private var flags: ConfigurationFlags

    func run() throws { throw Self.missingSubcommand }

    /// `engram tokens list`.
    struct List: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "List all tokens without their secrets."
        )

        @OptionGroup var flags: ConfigurationFlags

        func run() async throws {
            try await StoreAccess.open(flags.arguments) { access in
                let list = try await access.accessTokens.accessTokens(changedSince: nil)
                print(Self.table(list?.tokens ?? []), terminator: "")
            }
        }

        private static func table(_ tokens: [AccessTokenRow]) -> String {
            let titles = [
                "ID", "TENANTS", "SCOPES", "SELECTOR", "CREATED", "EXPIRES", "LAST USED", "COMMENT",
            ]
            return TextTable.text(
                [titles]
                    + tokens.map { row in
                        let token = row.definition
                        return [
                            token.id,
                            token.tenants?.map(\.name).joined(separator: ",") ?? "all",
                            token.scopes.joined(separator: ","),
                            token.selector.isEmpty ? "-" : token.selector,
                            time(row.createdAt),
                            row.expiresAt.map(time) ?? "never",
                            row.lastUsedAt.map(time) ?? "never",
                            token.comment,
                        ]
                    }
            )
        }

        private static func time(_ milliseconds: Int64) -> String {
            Date(timeIntervalSince1970: Double(milliseconds) / 1000).formatted(.iso8601)
        }
    }

    /// `engram tokens revoke`.
    struct Revoke: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Make a token invalid; servers refuse it within seconds."
        )

        @Argument(help: "The ID of the token, as list shows it.")
        var id: String

        @OptionGroup var flags: ConfigurationFlags

        func run() async throws {
            try await StoreAccess.open(flags.arguments) { access in
                guard try await access.accessTokens.revokeAccessToken(id) else {
                    // The error omits `id`, because the user may have passed a whole token, which
                    // must stay out of logs.
                    throw CommandFailure("no token has this ID; engram tokens list shows all")
                }
                print("the token is revoked")
            }
        }
    }

    /// `engram tokens explain`.
    struct Explain: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Say what a JSON Web Token allows, or why servers refuse it.",
            discussion: """
                Run this command with the configuration of the servers. The token is sent nowhere.
                """
        )

        @OptionGroup var source: Source
        @OptionGroup var flags: ConfigurationFlags

        func run() async throws {
            try await TokenExplanation.run(source.tokenFile, flags.arguments)
        }
    }

    /// Where the token to explain comes from.
    struct Source: ParsableArguments {
        @Option(
            parsing: .unconditional,
            help: ArgumentHelp(
                "A file with the token; standard input unless given.",
                valueName: "file"
            ),
            completion: .file()
        )
        var tokenFile: String?
    }
}
