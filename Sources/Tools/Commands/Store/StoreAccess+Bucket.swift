internal import Assembly
internal import ClusterInterface
internal import Compaction
internal import Logging
internal import MetricsModel
internal import Services
internal import Settings
internal import StorageSchema

extension StoreAccess {
    /// Settings that cannot be used fail only a command that needs the bucket; most need none, nor its credentials.
    static func bucket(_ settings: ObjectSettings, logger: Logger) -> (any ObjectStore)? {
        // The client says at its start what it uses, which is no output of a command.
        var logger = logger
        if logger.logLevel == .info { logger.logLevel = .warning }
        do {
            return try settings.client(logger: logger)
        } catch {
            return UnusableBucket(location: settings.location, error: error)
        }
    }

    func mover() async throws -> BlockMover {
        guard let bucket else {
            try await database.objectCatalog.state().check(nil)
            throw CommandFailure("store.objects is not set, and no block is in a bucket")
        }
        return BlockMover(
            settings.objects.moving,
            settings.roles.compactor,
            store: database,
            bucket: bucket,
            in: .machine(directory: settings.roles.directory)
        )
    }
}

/// Fails each request with the error in its settings.
private struct UnusableBucket: ObjectStore {
    let location: String
    let error: any Error

    func put(_: [UInt8], as _: String) throws { throw error }

    func read(_: String, range _: Range<Int>, for _: TenantID?) throws -> [UInt8] { throw error }

    func list(from _: String?) throws -> ObjectPage { throw error }

    func delete(_: [String]) throws { throw error }
}
