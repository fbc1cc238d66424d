/// The keys that sign requests.
struct S3Credentials: Sendable, Equatable {
    let id: String
    let secret: Secret
    /// The session token of temporary credentials.
    let token: Secret?
    /// The expiry time in milliseconds since the Unix epoch; nil if it is not known.
    let expiration: Int64?

    /// - Parameters:
    ///   - expiration: The expiry time in RFC 3339 format.
    ///   - source: Where the credentials came from; error messages begin with it.
    init(
        id: String?,
        secret: String?,
        token: String? = nil,
        expiration: String? = nil,
        from source: String
    ) throws(S3SetupError) {
        guard let id = id?.trimmed.nonEmpty, let secret = secret?.trimmed.nonEmpty else {
            throw S3SetupError("\(source): the ID of the access key or its secret is missing")
        }
        let token = token?.trimmed.nonEmpty
        // Allow only visible ASCII, because the key ID and the token are sent in HTTP headers.
        guard (id + (token ?? "")).utf8.allSatisfy({ 0x21...0x7E ~= $0 }) else {
            throw S3SetupError("\(source): the ID of the access key or the token is not one word")
        }
        let end = expiration.flatMap(S3TimeText.milliseconds(of:))
        guard end != nil || expiration == nil else {
            throw S3SetupError("\(source): the expiration is not a time")
        }
        self.id = id
        self.secret = Secret(secret)
        self.token = token.map(Secret.init)
        self.expiration = end
    }
}
