package import ClusterInterface
package import Compaction
package import ServiceLifecycle
package import StorageSchema

extension RoleBuilder {
    /// The services of a process that reads blocks.
    ///
    /// - Parameters:
    ///   - bucket: nil if it has none; then it only watches whether it should have one.
    ///   - compacts: Whether it compacts, and so also moves blocks and sweeps.
    package func services(
        of bucket: (any ObjectStore)?,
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
        guard let bucket, compacts else { return [watch] }
        let reads = BackgroundReads(bucket, clock: clock)
        store.readMovedBlocks(from: reads)
        return [
            watch,
            MovingService(
                mover: BlockMover(
                    moving,
                    compaction,
                    store: store,
                    bucket: bucket,
                    in: environment
                ),
                interval: compaction.interval,
                clock: clock,
                logger: logger
            ),
            RecentCompactionService(
                compaction,
                moving,
                store: store,
                reads: reads,
                environment: environment,
                logger: logger
            ),
        ]
    }
}

extension BlockMover {
    package init(
        _ settings: MovingSettings,
        _ compaction: CompactionSettings,
        store: any RoleStore,
        bucket: any ObjectStore,
        in environment: ProcessEnvironment
    ) {
        self.init(
            settings: settings,
            compaction: compaction,
            catalog: store.objectCatalog,
            leases: store,
            bucket: bucket,
            now: { environment.clock.wallClock },
            clock: environment.timer,
            random: { environment.clock.randomBits() }
        )
    }
}
