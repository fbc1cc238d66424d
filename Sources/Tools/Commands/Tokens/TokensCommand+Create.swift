internal import AccessControl
internal import ArgumentParser
internal import ClusterInterface
internal import ConfigurationText
internal import MetricsModel
internal import PromQL

extension TokensCommand {
    /// `engram tokens create`.
    struct Create: AsyncParsableCommand {
        static let configuration = CommandConfiguration(
            abstract: "Print a new token. It is shown only this once."
        )

        @OptionGroup var options: Definition
        @OptionGroup var flags: ConfigurationFlags

        func validate() throws {
            _ = try options.definition(of: Self.newToken())
            _ = try options.lifetime
        }

        func run() async throws {
            // Create the store if it is missing, so that a token can be created before the server's first start.
            try await StoreAccess.open(flags.arguments, isNew: true) { access in
                try await access.prepareIfEmpty()
                let token = Self.newToken()
                try await access.accessTokens.create(
                    try options.definition(of: token),
                    lifetime: try options.lifetime
                )
                print(token.text)
                printError(
                    "This is the only time that the token is shown. Its ID is \(token.id).\n"
                        + "Servers with the store \(access.url) accept it.\n"
                )
            }
        }

        private static func newToken() -> PresentedToken {
            // The system's generator is cryptographically secure.
            var generator = SystemRandomNumberGenerator()
            return PresentedToken(using: &generator)
        }
    }

    /// What a new token allows.
    struct Definition: ParsableArguments {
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
            help: "Let the token read only series that match this selector, such as '{team=\"a\"}'."
        )
        var selector: String?

        @Option(
            parsing: .unconditional,
            help: ArgumentHelp("Expire after this time, such as 90d.", valueName: "duration")
        )
        var expiresIn: String?

        @Option(parsing: .unconditional, help: ArgumentHelp("What it is for.", valueName: "text"))
        var comment = ""

        fileprivate func definition(of token: PresentedToken) throws -> AccessTokenDefinition {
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
                throw ValidationError(
                    "--selector limits what is read, so the only scope can be read"
                )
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

        fileprivate var lifetime: Duration? {
            get throws {
                guard let expiresIn else { return nil }
                guard let lifetime = ConfigurationDuration.parse(expiresIn), lifetime > .zero else {
                    throw ValidationError(
                        "--expires-in: \"\(expiresIn)\" is not a duration such as 90d"
                    )
                }
                return lifetime
            }
        }
    }
}
