/// Where the credentials of a process come from; chosen once, at start.
///
/// The metadata service of a virtual machine is never asked.
enum CredentialSource: Sendable, Equatable {
    /// A literal value from the configuration, or the content of a file.
    enum Value: Sendable, Equatable {
        case text(Secret)
        case file(NamedFile)

        func read() throws(S3SetupError) -> String {
            switch self {
            case .text(let text): text.revealed
            case .file(let file): try file.read()
            }
        }
    }

    case keys(id: Value, secret: Value)
    case variables(S3Credentials)
    case profile(String, in: NamedFile)
    case webIdentity(role: String, session: String, token: NamedFile, sts: ServiceURL)
    case container(url: Secret, authorization: Value?)

    /// Chooses the first source that is set: configuration keys, then environment variables in the order of AWS tools.
    init(_ settings: S3Settings, _ variables: AWSVariables, region: String) throws(S3SetupError) {
        let profile = settings.profile.nonEmpty ?? variables["AWS_PROFILE"]
        let named = variables.file(
            settings.credentialsFile,
            key: "objects.credentialsFile",
            variable: "AWS_SHARED_CREDENTIALS_FILE"
        )
        let file =
            named
            ?? NamedFile(
                path: (variables["HOME"] ?? "") + "/.aws/credentials",
                namedBy: "the default of objects.credentialsFile"
            )
        let shared = Self.profile(profile ?? "default", in: file)
        if let keys = Self.keys(of: settings) {
            self = keys
        } else if !settings.credentialsFile.isEmpty || !settings.profile.isEmpty {
            self = shared
        } else if variables["AWS_ACCESS_KEY_ID"] ?? variables["AWS_SECRET_ACCESS_KEY"] != nil {
            self = try .variables(
                S3Credentials(
                    id: variables["AWS_ACCESS_KEY_ID"],
                    secret: variables["AWS_SECRET_ACCESS_KEY"],
                    token: variables["AWS_SESSION_TOKEN"],
                    from: "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY"
                )
            )
        } else if let token = variables.file("AWS_WEB_IDENTITY_TOKEN_FILE") {
            guard let role = variables["AWS_ROLE_ARN"] else {
                throw S3SetupError("AWS_WEB_IDENTITY_TOKEN_FILE is set, but AWS_ROLE_ARN is not")
            }
            var sts = settings.stsEndpoint
            if sts == nil { sts = try variables.endpoint(of: "STS") }
            self = .webIdentity(
                role: role,
                session: variables["AWS_ROLE_SESSION_NAME"] ?? "engram",
                token: token,
                sts: sts ?? ServiceURL(aws: "sts", region: region, usesFIPS: variables.usesFIPS)
            )
        } else if named != nil || profile != nil || file.exists {
            self = shared
        } else if let url = variables.containerURL {
            self = .container(
                url: Secret(url),
                authorization: variables.file("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE")
                    .map(Value.file)
                    ?? variables["AWS_CONTAINER_AUTHORIZATION_TOKEN"].map { .text(Secret($0)) }
            )
        } else {
            throw S3SetupError(
                "store.objects needs credentials: set objects.accessKeyId and "
                    + "objects.secretAccessKey, objects.credentialsFile, or the AWS_… variables of "
                    + "keys, a web identity or a container; instance metadata is not used"
            )
        }
    }

    /// The name of the source in logs.
    var name: String {
        switch self {
        case .keys: "keys of the configuration"
        case .variables: "AWS_ACCESS_KEY_ID"
        case .profile(let profile, let file): "profile \(profile) in \(file.path)"
        case .webIdentity(let role, _, _, _): "web identity for \(role)"
        case .container: "AWS_CONTAINER_CREDENTIALS_FULL_URI"
        }
    }

    private static func keys(of settings: S3Settings) -> CredentialSource? {
        func value(_ text: Secret, _ path: String, _ key: String) -> Value {
            path.isEmpty ? .text(text) : .file(NamedFile(path: path, namedBy: key))
        }
        guard !settings.accessKeyID.isEmpty || !settings.accessKeyIDFile.isEmpty else { return nil }
        return .keys(
            id: value(
                Secret(settings.accessKeyID),
                settings.accessKeyIDFile,
                "objects.accessKeyIdFile"
            ),
            secret: value(
                settings.secretAccessKey,
                settings.secretAccessKeyFile,
                "objects.secretAccessKeyFile"
            )
        )
    }
}
