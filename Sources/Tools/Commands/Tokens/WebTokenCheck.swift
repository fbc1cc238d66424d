internal import AccessControl
internal import ConfigurationText
internal import Credentials
internal import Logging
internal import Machine
internal import Services
internal import Settings

/// Verifies a JSON Web Token as a server with the given configuration would.
enum WebTokenCheck {
    /// Verifies a token, and returns the caller that it identifies.
    ///
    /// The token is sent nowhere; only the key set is read. Ends the process if the configuration is invalid.
    ///
    /// - Parameter arguments: The configuration flags.
    /// - Throws: ``AccessRefusal`` with the reason, or an error if the key set cannot be read.
    /// - Returns: nil if the token is not a JSON Web Token.
    static func caller(
        presenting token: String,
        _ arguments: [String]
    ) async throws -> Caller? {
        let auth = ServiceMain.load(.engram, arguments).settings.auth
        guard !auth.jwtKeySet.isEmpty else { throw NoKeySet() }
        let source = KeySetSource(auth)
        let bytes = await Task { try await source.read() }.result
        return try caller(presenting: token, auth, bytes)
    }

    /// Verifies the token.
    ///
    /// This is a separate, synchronous function because Swift 6.3 cannot optimise this error handling inside an async
    /// function.
    @inline(never)
    private static func caller(
        presenting token: String,
        _ auth: AuthSettings,
        _ keySet: Result<[UInt8], any Error>
    ) throws -> Caller? {
        let verifier = JWTVerifier.parsingSelectors(auth.jwt)
        do {
            verifier.replace(try JWTKeySet(try keySet.get()))
        } catch {
            throw KeySetUnavailable("cannot read \(auth.jwtKeySet): \(error)")
        }
        return try verifier.caller(presenting: token, at: SystemClock.now())
    }

    private struct NoKeySet: Error, CustomStringConvertible {
        var description: String { "set auth.jwtKeySet, for example with --config FILE" }
    }
}
