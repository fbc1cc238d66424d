internal import ConfigurationText
package import ObjectStorage

/// The settings of the bucket for old blocks, and of moving, checking and removing its objects.
package struct ObjectSettings: Sendable, Equatable {
    package var bucket = S3Settings()
    /// The age at which merged blocks move to the bucket.
    package var moveAfter = Duration.seconds(3 * 86_400)
    /// How long an object is kept after the catalog has released it.
    package var removeAfter = Duration.seconds(35 * 86_400)
    /// How often each object is read and compared with its hash; never if it is zero.
    package var checkEvery = Duration.seconds(30 * 86_400)
    package var movesBlocks = true
    package var removesObjects = true

    private static let readers: [Executable] = [.engram, .querier]
    private static let tenYears = Duration.seconds(3650 * 86_400)

    /// `store.objects`, and the section `objects`.
    static let keys = blockKeys + connectionKeys + credentialKeys

    private static let blockKeys = [
        ConfigurationKey(
            "store.objects",
            \.objects.bucket.url,
            .bucketURL,
            for: readers,
            masking: maskingUser,
            """
            The S3 bucket and prefix to which old blocks are moved. If this is empty, all blocks stay in the database.
            """
        ),
        ConfigurationKey(
            "objects.moveAfter",
            \.objects.moveAfter,
            .duration(.zero...tenYears),
            for: readers,
            "A merged block moves from the database to the bucket once its last sample is this old."
        ),
        ConfigurationKey(
            "objects.removeAfter",
            \.objects.removeAfter,
            .duration(.seconds(1)...tenYears),
            for: readers,
            """
            How long an object stays in the bucket after its block was replaced or deleted. Older database backups \
            still refer to such objects, so a backup is usable only for this long.
            """
        ),
        ConfigurationKey(
            "objects.checkEvery",
            \.objects.checkEvery,
            .duration(.zero...tenYears),
            for: readers,
            """
            How often compactors read each object to find damage; 0 is never. Your S3 provider may charge for these \
            reads.
            """
        ),
        ConfigurationKey(
            "objects.move",
            \.objects.movesBlocks,
            .boolean,
            for: readers,
            "Whether blocks move to the bucket. Blocks already in the bucket are read either way."
        ),
        ConfigurationKey(
            "objects.remove",
            \.objects.removesObjects,
            .boolean,
            for: readers,
            """
            Whether Engram deletes objects that it no longer needs from the bucket. Set both this and `objects.move` \
            to false for read-only access, for example when you test with a copy of the production database.
            """
        ),
    ]

    private static let connectionKeys = [
        ConfigurationKey(
            "objects.endpoint",
            \.objects.bucket.endpoint,
            .serviceURL,
            for: readers,
            masking: maskingUser,
            """
            URL of the S3 service. If it is empty, Engram uses `AWS_ENDPOINT_URL_S3`, `AWS_ENDPOINT_URL` or Amazon S3. \
            Requests are path-style; for virtual-hosted style, begin the host name with `{bucket}.`.
            """
        ),
        ConfigurationKey(
            "objects.region",
            \.objects.bucket.region,
            .name(orEmpty: true),
            for: readers,
            "The region of the bucket. If it is empty, Engram uses `AWS_REGION`, `AWS_DEFAULT_REGION` or `us-east-1`."
        ),
        ConfigurationKey(
            "objects.tlsTrustRootsFile",
            \.objects.bucket.tlsTrustRootsFile,
            .optionalPath,
            for: readers,
            """
            PEM file with certificate authorities that are trusted for S3 and STS, in addition to the system's. If \
            this is empty, Engram uses `AWS_CA_BUNDLE`. The file is read again when it changes.
            """
        ),
        ConfigurationKey(
            "objects.storageClass",
            \.objects.bucket.storageClass,
            .storageClass,
            for: readers,
            "The storage class of new objects, such as `STANDARD_IA`. If it is empty, the bucket's default applies."
        ),
        ConfigurationKey(
            "objects.encryption",
            \.objects.bucket.encryption,
            .encryption,
            for: readers,
            """
            The server-side encryption that Engram requests for new objects. Set it if the bucket policy requires an \
            encryption header on uploads.
            """
        ),
        ConfigurationKey(
            "objects.concurrency",
            \.objects.bucket.concurrency,
            .integer(1...1024),
            for: readers,
            """
            Maximum number of concurrent requests to the bucket per process. Tenants share this limit fairly, and \
            background work may use at most a quarter of it.
            """
        ),
    ]

    private static let credentialKeys = [
        ConfigurationKey(
            "objects.accessKeyId",
            \.objects.bucket.accessKeyID,
            .optionalText("ID"),
            for: readers,
            """
            The ID of the S3 access key. If no access key is set, and `objects.credentialsFile` and `objects.profile` \
            are empty too, Engram looks for credentials in the `AWS_…` environment variables and in \
            `~/.aws/credentials`; see docs/operation/objects.md for the order.
            """
        ),
        ConfigurationKey(
            "objects.accessKeyIdFile",
            \.objects.bucket.accessKeyIDFile,
            .optionalPath,
            for: readers,
            "File with the ID of the access key. It is read again when it changes."
        ),
        ConfigurationKey(
            "objects.secretAccessKey",
            \.objects.bucket.secretAccessKey,
            .secret,
            for: readers,
            masking: { Secret($0).description },
            "The secret of the access key."
        ),
        ConfigurationKey(
            "objects.secretAccessKeyFile",
            \.objects.bucket.secretAccessKeyFile,
            .optionalPath,
            for: readers,
            "File with the secret of the access key. It is read again when it changes."
        ),
        ConfigurationKey(
            "objects.credentialsFile",
            \.objects.bucket.credentialsFile,
            .optionalPath,
            for: readers,
            "File with keys in the format of `~/.aws/credentials`. It is read again when it changes."
        ),
        ConfigurationKey(
            "objects.profile",
            \.objects.bucket.profile,
            .optionalText("NAME"),
            for: readers,
            "The profile in the credentials file. If it is empty, Engram uses `AWS_PROFILE` or `default`."
        ),
        ConfigurationKey(
            "objects.stsEndpoint",
            \.objects.bucket.stsEndpoint,
            .serviceURL,
            for: readers,
            masking: maskingUser,
            """
            URL of the Security Token Service (STS), which exchanges a web identity token for S3 credentials. If it is \
            empty, Engram uses `AWS_ENDPOINT_URL_STS`, `AWS_ENDPOINT_URL` or the regional endpoint of AWS.
            """
        ),
    ]

    /// Explains how the value of `key` contradicts another key; nil if there is no contradiction.
    func reason(against key: String) -> String? {
        let hasID = !bucket.accessKeyID.isEmpty || !bucket.accessKeyIDFile.isEmpty
        let hasSecret = !bucket.secretAccessKey.isEmpty || !bucket.secretAccessKeyFile.isEmpty
        switch key {
        case "objects.accessKeyId" where hasSecret && !hasID,
            "objects.secretAccessKey" where hasID && !hasSecret:
            return "expected a value or \(key)File: an access key has an ID and a secret"
        case "objects.accessKeyId" where !bucket.accessKeyID.isEmpty:
            return bucket.accessKeyIDFile.isEmpty ? nil : "\(key)File is set too"
        case "objects.secretAccessKey" where !bucket.secretAccessKey.isEmpty:
            return bucket.secretAccessKeyFile.isEmpty ? nil : "\(key)File is set too"
        case "objects.credentialsFile" where hasID && !bucket.credentialsFile.isEmpty,
            "objects.profile" where hasID && !bucket.profile.isEmpty:
            return "an access key is set too; expected only one of them"
        default: return nil
        }
    }

    /// Masks the user part and the query of a URL, so that an error message cannot show an access key.
    ///
    /// Other programs accept an access key in the URL, so users may put one there.
    @Sendable private static func maskingUser(_ url: String) -> String {
        let scheme = url.prefixMatch(of: /[a-zA-Z0-9]+:\/\//)?.0 ?? ""
        let masked = url.lastIndex(of: "@").map { "\(scheme)***\(url[$0...])" } ?? url
        return masked.firstIndex(of: "?").map { "\(masked[...$0])***" } ?? masked
    }
}
