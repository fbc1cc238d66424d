internal import AccessControl
internal import BlockInspection
internal import MetricsModel
internal import PromQL

/// The output of `engram tokens explain`.
enum TokenExplanation {
    /// Prints a token's header and claims, and the identity and permissions that it grants.
    ///
    /// - Parameters:
    ///   - file: The file that contains the token; nil for standard input.
    ///   - arguments: The configuration flags.
    /// - Throws: The reason why a server would reject the token.
    static func run(_ file: String?, _ arguments: [String]) async throws {
        let token = try file.map(TextFile.readToken) ?? readLine() ?? ""
        for (name, part) in zip(["header", "claims"], token.split(separator: ".")) {
            guard let bytes = Base64URL.decode(part.utf8) else { continue }
            // Dropping control bytes is safe, because in valid JSON they can only be white space.
            let text = String(decoding: bytes.filter { $0 >= 0x20 }, as: UTF8.self)
            print("\(name)  \(text)")
        }
        guard let caller = try await WebTokenCheck.caller(presenting: token, arguments) else {
            throw CommandFailure("this is not a JSON Web Token; engram tokens list shows others")
        }
        print(text(caller), terminator: "")
    }

    static func text(_ caller: Caller) -> String {
        let tenants =
            if case .only(let tenants) = caller.tenants {
                tenants.map(\.name).joined(separator: ",")
            } else {
                "all"
            }
        let scopes = Scope.allCases.filter(caller.scopes.contains).map(\.rawValue)
        return TextTable.text([
            ["CALLER", "TENANTS", "SCOPES", "SELECTOR"],
            [
                caller.name, tenants, scopes.isEmpty ? "none" : scopes.joined(separator: ","),
                caller.visible.isEmpty ? "-" : caller.visible.selectorText,
            ],
        ])
    }
}
