internal import BackgroundWork
internal import ClusterInterface
internal import ClusterMembership
internal import HashRing
internal import Ingestion
internal import Logging
internal import ServiceLifecycle
internal import Synchronization

/// Flushes all samples when `CopyRepair` finds that other ingesters lack their copies of this ingester's samples.
final class CopyRepairService: Service {
    private let repair: Mutex<CopyRepair>
    private let ingester: Ingester
    private let readings: AsyncStream<[ShownMember]>
    private let clock: any ProcessClock
    private let logger: Logger

    init(of ingester: Ingester, on watch: RingWatch, _ builder: RoleBuilder) {
        let settings = builder.settings.membership
        repair = Mutex(
            CopyRepair(
                instance: builder.settings.instanceID,
                replicationFactor: settings.replicationFactor,
                pollInterval: settings.pollInterval.milliseconds
            )
        )
        let (readings, feed) = AsyncStream.makeStream(
            of: [ShownMember].self,
            bufferingPolicy: .bufferingNewest(1)
        )
        watch.observe { if case .read(let observed, _) = $0 { feed.yield(observed.shownMembers) } }
        (self.ingester, self.readings, clock, logger) = (
            ingester, readings, builder.clock, builder.logger
        )
        ingester.observeMissedWrites { [weak self, clock] member in
            self?.repair.withLock { $0.noteMissedWrites(of: member, at: clock.uptime) }
        }
    }

    func run() async throws {
        await GracefulStop.cancelling { [self] in
            for await members in readings {
                let age = ingester.unstoredAge
                let causes = repair.withLock {
                    $0.update(members, unstoredAge: age, at: clock.uptime)
                }
                guard let cause = causes.first else { continue }
                logger.info(
                    "flushing to make up for missing copies",
                    metadata: ["cause": "\(cause)"]
                )
                guard let failure = await ingester.flushAll().failures.first else { continue }
                logger.warning(
                    "not everything is flushed, trying again",
                    metadata: ["error": "\(failure.cause)"]
                )
            }
        }
    }
}
