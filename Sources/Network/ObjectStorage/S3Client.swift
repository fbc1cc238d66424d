package import ClusterInterface
internal import CoreMetrics
package import Logging
internal import Machine
package import MetricsModel

/// A bucket of Amazon S3, or of a service with the same API.
///
/// It uses only PutObject, GetObject, ListObjectsV2 and DeleteObject, which all such services have. The connections
/// close when the last copy of the client is released.
package struct S3Client: ObjectStore {
    private let url: BucketURL
    /// The headers that all new objects get.
    private let objectHeaders: [S3Request.Field]
    private let session: S3Session
    /// The maximum number of objects on a page of the list.
    var pageSize = 1000

    /// The maximum size of a key in bytes, with the prefix.
    private static let maximumKeySize = 1024
    /// The maximum number of DELETE requests in flight for one call of `delete`.
    private static let concurrentDeletions = 8

    /// Validates the settings and the files that they name, without sending a request; nil if no bucket is configured.
    ///
    /// - Parameter environment: The environment, with the `AWS_…` variables, proxies and `SSL_CERT_FILE`.
    package init?(
        _ settings: S3Settings,
        environment: [String: String],
        logger: Logger
    ) throws(S3SetupError) {
        guard let url = settings.url else { return nil }
        let session = try S3Session(
            url,
            settings,
            environment: environment,
            limits: TimeLimits(),
            clock: SystemClock(),
            metrics: MetricsSystem.factory,
            logger: logger
        )
        self.init(url, settings, session: session)
    }

    init(_ url: BucketURL, _ settings: S3Settings, session: S3Session) {
        self.url = url
        self.session = session
        let isKey = settings.encryption.hasPrefix("arn:")
        objectHeaders = [
            ("content-type", "application/octet-stream"),
            ("x-amz-storage-class", settings.storageClass),
            ("x-amz-server-side-encryption", isKey ? "aws:kms" : settings.encryption),
            ("x-amz-server-side-encryption-aws-kms-key-id", isKey ? settings.encryption : ""),
        ].filter { !$0.1.isEmpty }
    }

    package var location: String { url.description }

    package func put(_ bytes: [UInt8], as key: String) async throws {
        var headers = objectHeaders
        // Send `Content-MD5`, because some services check no other checksum, and buckets with Object Lock require it.
        if let sum = Digests.md5(bytes) { headers.append(("content-md5", sum)) }
        let request = S3Request(.put, key: try whole(key), headers: headers, body: bytes)
        try await session.perform(request, size: bytes.count) { try await $0.confirmStored() }
    }

    package func read(
        _ key: String,
        range: Range<Int>,
        for tenant: TenantID?
    ) async throws -> [UInt8] {
        // Refuse an empty or negative range, because a server would ignore it and send the whole object.
        guard !range.isEmpty, range.lowerBound >= 0 else {
            throw ObjectStoreError(
                .refused,
                at: location,
                cause: "\(range) is not a range of bytes"
            )
        }
        let header = ("range", "bytes=\(range.lowerBound)-\(range.upperBound - 1)")
        let request = S3Request(.read, key: try whole(key), headers: [header])
        return try await session.perform(request, size: range.count, for: tenant) {
            try await $0.bytes(in: range)
        }
    }

    package func readWhole(_ key: String) async throws -> [UInt8] {
        try await session.perform(S3Request(.read, key: try whole(key))) { try await $0.object() }
    }

    package func list(prefix: String, from token: String?) async throws -> ObjectPage {
        var query = [("list-type", "2"), ("encoding-type", "url"), ("max-keys", "\(pageSize)")]
        if !(url.prefix + prefix).isEmpty { query.append(("prefix", url.prefix + prefix)) }
        if let token { query.append(("continuation-token", token)) }
        return try await session.perform(S3Request(.list, key: nil, query: query)) {
            try await $0.page(below: url.prefix, from: token)
        }
    }

    package func delete(_ keys: [String]) async throws {
        try await withThrowingTaskGroup(of: Void.self) { group in
            for (index, key) in keys.enumerated() {
                if index >= Self.concurrentDeletions { try await group.next() }
                let request = S3Request(.delete, key: try whole(key))
                group.addTask {
                    try await session.perform(request) { try await $0.confirmDeleted() }
                }
            }
            for try await _ in group {}
        }
    }

    /// Returns the key with the prefix.
    ///
    /// - Throws: If the key is too long, would name the bucket itself, or would name something outside the prefix once
    ///   a proxy resolves `..`.
    private func whole(_ key: String) throws(ObjectStoreError) -> String {
        let parts = key.utf8.split(separator: UInt8(ascii: "/"))
        let whole = url.prefix + key
        guard !parts.isEmpty, whole.utf8.count <= Self.maximumKeySize,
            !parts.contains(where: { $0.elementsEqual(".".utf8) || $0.elementsEqual("..".utf8) })
        else {
            throw ObjectStoreError(.refused, at: location, cause: "\"\(key)\" is not a valid key")
        }
        return whole
    }
}
