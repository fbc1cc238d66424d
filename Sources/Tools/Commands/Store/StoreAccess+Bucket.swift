internal import Assembly
internal import ClusterInterface
internal import Compaction
internal import Logging
internal import MetricsModel
internal import Services
internal import Settings
internal import StorageSchema

extension StoreAccess {
    /// Returns the configured bucket.
    ///
    /// If its settings are invalid, each request to the bucket fails. Commands that do not use the bucket still work.
    static func bucket(_ settings: ObjectSettings, logger: Logger) -> (any ObjectStore)? {
        // Suppress info messages, because the client logs its settings at startup, and they would clutter a command's
        // output.
        var logger = logger
        if logger.logLevel == .info { logger.logLevel = .warning }
        do {
            return try settings.client(logger: logger)
        } catch {
            return UnusableBucket(location: settings.location, error: error)
        }
    }

    /// The bucket, together with the settings for moving blocks into it; nil if `store.objects` is not set.
    var managedBucket: ManagedBucket? {
        bucket.map {
            ManagedBucket(
                settings.objects.moving,
                settings.roles.compactor,
                store: database,
                objects: $0,
                in: .machine(directory: settings.roles.directory)
            )
        }
    }

    func requiredBucket() async throws -> ManagedBucket {
        if let managedBucket { return managedBucket }
        try await database.objectCatalog.state().check(nil)
        throw CommandFailure("store.objects is not set, and no block is in a bucket")
    }

    /// The settings for compaction and imports, with an uploader that writes old days directly to the bucket.
    var compaction: CompactionSettings {
        var compaction = settings.roles.compactor
        compaction.uploader = managedBucket.map { BlockUploader($0) }
        return compaction
    }

    /// Writes the object descriptions from which the catalog can be recovered, if this database owns the bucket and may
    /// write to it.
    ///
    /// Commands call this method after they have changed blocks.
    func describeObjects() async throws {
        guard let managedBucket, !managedBucket.settings.isReadOnly else { return }
        do { try await BucketDescriber(managedBucket).describeAll() } catch is NotOwner {}
    }
}

/// Stands in for a bucket with invalid settings, and fails each request with the configuration error.
private struct UnusableBucket: ObjectStore {
    let location: String
    let error: any Error

    func put(_: [UInt8], as _: String) throws { throw error }

    func read(_: String, range _: Range<Int>, for _: TenantID?) throws -> [UInt8] { throw error }

    func readWhole(_: String) throws -> [UInt8] { throw error }
    func list(prefix _: String, from _: String?) throws -> ObjectPage { throw error }

    func delete(_: [String]) throws { throw error }
}
