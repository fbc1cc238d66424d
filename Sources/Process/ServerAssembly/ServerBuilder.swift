package import Assembly
package import ClusterInterface
internal import ClusterMembership
package import Compaction
package import Limits
package import Logging
internal import Querying
package import ServiceLifecycle
package import StorageSchema
package import Telemetry

/// Builds the parts that a server needs in addition to its roles: reloadable limits, a bucket, and readiness.
package struct ServerBuilder: Sendable {
    package let roles: RoleBuilder
    package let limits: LimitsInForce
    /// The limit overrides in the store; poll them as soon as the store's schema is ready.
    package let storedOverrides: StoredOverrides
    package let readiness = Readiness()
    private let bucket: (any ObjectStore)?
    private let requests: BackgroundRequests?
    private let moving: MovingSettings

    /// - Parameter bucket: Holds the bytes of old blocks; nil if `store.objects` is not set, or if the role reads no
    ///   blocks.
    package init(
        _ settings: RoleSettings,
        overrides: TenantOverrides,
        store: any RoleStore,
        bucket: (any ObjectStore)?,
        moving: MovingSettings,
        copies: StoreCopyFiles?,
        environment: ProcessEnvironment,
        logger: Logger
    ) {
        var settings = settings
        requests = bucket.map { BackgroundRequests($0, clock: environment.clock) }
        if let requests {
            store.readMovedBlocks(from: requests)
            settings.compactor.uploader = BlockUploader(
                ManagedBucket(
                    moving,
                    settings.compactor,
                    store: store,
                    objects: requests,
                    in: environment
                )
            )
            settings.querying.bucketAge = moving.age.milliseconds
        }
        let limits = LimitsInForce(overrides)
        var roles = RoleBuilder(
            settings,
            store: store,
            environment: environment,
            limits: limits.table,
            retention: { limits.retention(of: $0) },
            logger: logger
        )
        roles.copies = copies
        roles.appliesRetention = { limits.isFileValid }
        roles.areLimitsRead = { limits.isStoreRead }
        storedOverrides = StoredOverrides(
            store: store,
            limits: limits,
            copies: copies,
            interval: settings.membership.limitsInterval,
            clock: environment.clock,
            logger: logger
        )
        (self.roles, self.limits, self.bucket, self.moving) = (roles, limits, bucket, moving)
    }

    /// The services that keep the limits and the view of the store up to date; they have to stop after the roles.
    ///
    /// - Parameter hasChecked: Returns whether the ingester of a single-process server has checked that the database
    ///   still has its flushed blocks. The argument is the term of the database, which is one run of the database
    ///   server.
    package func storeServices(
        hasChecked: @escaping @Sendable (_ term: String) -> Bool = { _ in true }
    ) -> [any Service] {
        let copies: [any Service] = roles.copies.map { [$0] } ?? []
        return copies + [storedOverrides] + roles.storeWatches(hasChecked: hasChecked)
    }

    /// The services that watch the catalog and the bucket.
    ///
    /// In a process that compacts, they also move blocks to the bucket and delete unused objects.
    package func bucketServices(compacts: Bool) -> [any Service] {
        roles.services(of: bucket, requests: requests, moving, compacts: compacts)
    }
}
