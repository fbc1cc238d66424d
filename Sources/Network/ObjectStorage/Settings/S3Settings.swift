/// Where a bucket is, and how to sign in to it.
///
/// If an endpoint, the region or the credentials are not set here, they are taken from the usual `AWS_…` environment
/// variables.
package struct S3Settings: Sendable, Equatable {
    /// The bucket and the key prefix; nil if there is no bucket.
    package var url: BucketURL?
    /// The URL of the S3 service; if nil, the endpoint that the environment names is used, or else AWS.
    package var endpoint: ServiceURL?
    package var region = ""
    package var accessKeyID = ""
    package var accessKeyIDFile = ""
    package var secretAccessKey = Secret("")
    package var secretAccessKeyFile = ""
    package var credentialsFile = ""
    package var profile = ""
    package var stsEndpoint: ServiceURL?
    package var tlsTrustRootsFile = ""
    /// The storage class of new objects; empty for the default of the bucket.
    package var storageClass = ""
    /// The encryption of new objects: `AES256`, `aws:kms` or the ARN of a KMS key; empty for the default of the bucket.
    package var encryption = ""
    /// The maximum number of requests in flight.
    package var concurrency = 64

    package init() {}
}

/// An error in the settings or the environment that makes every request to the bucket impossible.
package struct S3SetupError: Error, Equatable, CustomStringConvertible {
    /// The error message, which names the configuration key or environment variable.
    package let description: String

    init(_ description: String) { self.description = description }
}
