package import ClusterInterface
package import Compaction
package import ServiceLifecycle
package import StorageSchema

extension RoleBuilder {
    /// The services of a process that reads blocks.
    ///
    /// - Parameters:
    ///   - bucket: nil if no bucket is configured; the process then only checks whether the catalog refers to one.
    ///   - requests: The same bucket, wrapped to measure how long the compactor waits for it.
    ///   - compacts: Whether the process compacts, and so also moves blocks and sweeps.
    package func services(
        of bucket: (any ObjectStore)?,
        requests: BackgroundRequests?,
        _ moving: MovingSettings,
        compacts: Bool
    ) -> [any Service] {
        let compaction = settings.compactor
        let watch = BucketWatch(
            store: store,
            bucket: bucket,
            moving: compacts && bucket != nil ? moving : nil,
            interval: min(compaction.interval, .seconds(60)),
            clock: clock,
            logger: logger
        )
        let catalog = CatalogWatch(store: store, clock: clock, logger: logger)
        guard let bucket, let requests, compacts else { return [catalog, watch] }
        return [
            catalog,
            watch,
            MovingService(
                bucket: ManagedBucket(
                    moving,
                    compaction,
                    store: store,
                    objects: bucket,
                    in: environment
                ),
                // `follower` is nil if the store is SQLite. The server then sweeps the bucket at startup, because the
                // database file may have been replaced by a backup.
                sweepsAtStart: follower == nil,
                term: StoreTerm(of: store),
                interval: compaction.interval,
                clock: clock,
                logger: logger
            ),
            RecentCompactionService(
                compaction,
                moving,
                store: store,
                reads: requests,
                environment: environment,
                logger: logger
            ),
        ]
    }
}

extension ManagedBucket {
    package init(
        _ settings: MovingSettings,
        _ compaction: CompactionSettings,
        store: any RoleStore,
        objects: any ObjectStore,
        in environment: ProcessEnvironment
    ) {
        self.init(
            settings: settings,
            compaction: compaction,
            catalog: store.objectCatalog,
            leases: store,
            objects: objects,
            now: { environment.clock.wallClock },
            clock: environment.timer,
            random: { environment.clock.randomBits() }
        )
    }
}
