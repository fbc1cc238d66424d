/// Authenticates callers against the currently valid access tokens.
package protocol AccessTokenDirectory: Sendable {
    func caller(presenting token: String) throws(AccessRefusal) -> Caller

    /// Counts and logs a refused request.
    ///
    /// - Parameters:
    ///   - name: ``Caller/name``, or the ID of an invalid token; nil if there is none.
    ///   - peer: The address of the client.
    func note(_ refusal: AccessRefusal, of name: String?, from peer: String, for path: String)
}
