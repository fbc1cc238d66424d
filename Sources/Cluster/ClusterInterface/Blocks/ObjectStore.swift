package import MetricsModel

/// A bucket, or the part of it below a prefix; keys do not include the prefix.
///
/// Every call retries by itself, ends in bounded time, and throws ``ObjectStoreError`` or `CancellationError`.
package protocol ObjectStore: Sendable {
    /// The location of the bucket for messages, such as `s3://bucket/prefix`.
    var location: String { get }

    /// Stores an object.
    ///
    /// If this throws, the object may still exist, or appear later.
    func put(_ bytes: [UInt8], as key: String) async throws

    /// Reads exactly the bytes in `range`, which must not be empty, with one request.
    ///
    /// - Parameter tenant: The tenant for which the bytes are read; nil for background work. Waiting requests are
    ///   scheduled fairly among tenants.
    func read(_ key: String, range: Range<Int>, for tenant: TenantID?) async throws -> [UInt8]

    /// All bytes of an object of at most 16 MiB, in one request.
    func readWhole(_ key: String) async throws -> [UInt8]

    /// One page of the objects whose keys begin with a prefix, in no promised order.
    ///
    /// - Parameter token: ``ObjectPage/next`` of the page before; nil for the first page.
    func list(prefix: String, from token: String?) async throws -> ObjectPage

    /// Deletes objects; one that does not exist counts as deleted.
    func delete(_ keys: [String]) async throws
}

/// One page of a bucket listing.
package struct ObjectPage: Sendable, Equatable {
    package struct Object: Sendable, Equatable {
        package var key: String
        /// The size in bytes.
        package var size: Int

        package init(key: String, size: Int) {
            self.key = key
            self.size = size
        }
    }

    package var objects: [Object]
    /// The token of the next page; nil on the last page.
    package var next: String?

    package init(objects: [Object], next: String?) {
        self.objects = objects
        self.next = next
    }
}

/// A request to a bucket that has failed.
package struct ObjectStoreError: Error, Equatable, CustomStringConvertible {
    package enum Kind: String, Sendable {
        /// The bucket is unavailable or too slow; a later retry can succeed.
        case unavailable
        /// The bucket asks for fewer requests; a later retry can succeed.
        case throttled
        /// Credentials, permissions, region, certificate or the bucket's name are wrong; a person must act.
        case refused
        /// The object does not exist, or ends before the range does.
        case missing
    }

    package var kind: Kind
    /// The ``ObjectStore/location`` of the bucket.
    package var location: String
    /// A description of the failure, which never contains a secret.
    package var cause: String

    package init(_ kind: Kind, at location: String, cause: String) {
        self.kind = kind
        self.location = location
        self.cause = cause
    }

    package var description: String {
        switch kind {
        case .unavailable: "the bucket \(location) does not answer: \(cause)"
        case .throttled: "the bucket \(location) throttles requests: \(cause)"
        case .refused: "the bucket \(location) refuses the request: \(cause)"
        case .missing: "missing in the bucket \(location): \(cause)"
        }
    }
}
