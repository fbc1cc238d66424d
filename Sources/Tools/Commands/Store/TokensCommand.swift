internal import AccessControl
internal import ArgumentParser
internal import ClusterInterface
internal import ConfigurationText
internal import Foundation
internal import Machine
internal import MetricsModel
internal import PromQL

/// `engram tokens`.
struct TokensCommand: AsyncParsableCommand {
    private static let actions = ["create", "list", "revoke", "explain"]

    static let configuration = CommandConfiguration(
        commandName: "tokens",
        abstract: "Create, list, revoke or explain access tokens.",
        usage: """
            engram tokens create (--tenant TENANT... | --all-tenants) --scope SCOPE... [<options>]
            engram tokens list
            engram tokens revoke ID
            engram tokens explain [--token-file FILE] --config FILE
            """,
        discussion: """
            create   Prints a new token. It is shown only this once.
            list     Lists all tokens without their secrets.
            revoke   Makes a token invalid; servers refuse it within seconds.
            explain  Says what a JSON Web Token allows, or why servers refuse it.
                     The token is sent nowhere.

            Servers ask for tokens if auth.mode is token. The scopes are:
              write   send samples
              read    query samples, and see limits and refused series
              rules   read and change recording and alerting rules
              admin   delete series, change limits, and operate servers

            Pages about a whole server need a token for all tenants: /metrics with
            the scope read, and all others with admin.
            """
    )

    @Argument(help: "create, list, revoke or explain.", completion: .list(actions))
    var action: String

    @Argument(help: "With revoke: the ID of the token, as list shows it.")
    var id: String?

    @Option(
        parsing: .unconditionalSingleValue,
        help: "A tenant that the token is for; repeat it for several."
    )
    var tenant: [String] = []

    @Flag(help: "Make a token for every tenant.")
    var allTenants = false

    @Option(
        parsing: .unconditionalSingleValue,
        help: "What the token allows: write, read, rules or admin; repeat it for several.",
        completion: .list(Scope.allCases.map(\.rawValue))
    )
    var scope: [String] = []

    @Option(
        parsing: .unconditional,
        help: "Show only series that match, such as '{team=\"a\"}'."
    )
    var selector: String?

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp("Expire after this time, such as 90d.", valueName: "duration")
    )
    var expiresIn: String?

    @Option(parsing: .unconditional, help: ArgumentHelp("What it is for.", valueName: "text"))
    var comment = ""

    @Option(
        parsing: .unconditional,
        help: ArgumentHelp(
            "With explain: a file with the token; standard input unless given.",
            valueName: "file"
        ),
        completion: .file()
    )
    var tokenFile: String?

    @OptionGroup var flags: ConfigurationFlags

    func validate() throws {
        switch action {
        case "create":
            if let id { throw ValidationError("unexpected argument \"\(id)\"") }
            _ = try definition(of: Self.newToken())
            _ = try lifetime
        case "revoke":
            guard id != nil else { throw ValidationError("revoke needs the ID of a token") }
        case "list", "explain": break
        default: throw EngramCommand.refusal(of: action, commands: Self.actions)
        }
    }

    func run() async throws {
        guard action != "explain" else {
            return try await TokenExplanation.run(tokenFile, flags.arguments)
        }
        // A token can be created before the server starts for the first time.
        try await StoreAccess.open(flags.arguments, isNew: action == "create") { access in
            let store = access.accessTokens
            switch (action, id) {
            case ("create", _):
                try await access.prepareIfEmpty()
                let token = Self.newToken()
                try await store.create(try definition(of: token), lifetime: try lifetime)
                print(token.text)
                StandardError.write(
                    "This is the only time that the token is shown. Its ID is \(token.id).\n"
                )
            case ("revoke", let id?):
                guard try await store.revokeAccessToken(id) else {
                    // It may be a whole token, which must not get into logs.
                    throw CommandFailure("no token has this ID; engram tokens list shows all")
                }
                print("the token is revoked")
            default:
                let list = try await store.accessTokens(changedSince: nil)
                print(Self.table(list?.tokens ?? []), terminator: "")
            }
        }
    }

    private static func newToken() -> PresentedToken {
        // The system's generator is fit for secrets.
        var generator = SystemRandomNumberGenerator()
        return PresentedToken(using: &generator)
    }

    // MARK: Options of create

    private func definition(of token: PresentedToken) throws -> AccessTokenDefinition {
        let tenants = try Self.words(tenant).map { name -> TenantID in
            do throws(TenantError) {
                return try TenantID(name)
            } catch {
                throw ValidationError("--tenant: \(error)")
            }
        }
        guard tenants.isEmpty == allTenants else {
            throw ValidationError("create needs either --tenant TENANT or --all-tenants")
        }
        let scopes = Self.words(scope)
        guard !scopes.isEmpty else { throw ValidationError("create needs --scope SCOPE") }
        for word in scopes where Scope(rawValue: word) == nil {
            let known = Scope.allCases.map(\.rawValue).joined(separator: ", ")
            throw ValidationError("--scope: \"\(word)\" is not a scope; scopes are \(known)")
        }
        guard selector == nil || Set(scopes) == [Scope.read.rawValue] else {
            throw ValidationError("--selector limits what is read, so the only scope can be read")
        }
        guard comment.utf8.count <= 1000 else {
            throw ValidationError("--comment has more than 1000 bytes")
        }
        return AccessTokenDefinition(
            id: token.id,
            hash: token.hash,
            tenants: allTenants ? nil : tenants,
            scopes: scopes,
            selector: try canonicalSelector,
            comment: comment
        )
    }

    private static func words(_ lists: [String]) -> [String] {
        lists.flatMap { $0.split(separator: ",").map(String.init) }
    }

    private var canonicalSelector: String {
        get throws {
            guard let selector else { return "" }
            do {
                return PromQL.Expression.vectorSelector(try Parser.parseSelector(selector))
                    .description
            } catch {
                throw ValidationError("--selector: \(error)")
            }
        }
    }

    private var lifetime: Duration? {
        get throws {
            guard let expiresIn else { return nil }
            guard let lifetime = DurationText.parse(expiresIn), lifetime > .zero else {
                throw ValidationError(
                    "--expires-in: \"\(expiresIn)\" is not a duration such as 90d"
                )
            }
            return lifetime
        }
    }

    // MARK: List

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
