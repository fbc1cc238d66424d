internal import Assembly
internal import BackgroundWork
internal import ClusterInterface
internal import ClusterMembership
internal import Distribution
internal import HashRing
internal import ServiceLifecycle

/// Tells all other ingesters which ingesters this distributor cannot reach.
///
/// The other ingesters may then flush early, because some of their samples lack a replica; see `CopyRepair`.
struct MissedWritesReport: Service {
    let distributor: Distributor
    let watch: RingWatch
    let transport: any IngesterTransport
    let clock: any ProcessClock

    /// The pause between two reports, and the longest wait for their answers.
    private static let interval = Duration.seconds(5)

    func run() async throws {
        await PeriodicJob(every: Self.interval, on: clock).run {
            let unreached = distributor.takeUnreachedIngesters()
            guard !unreached.isEmpty else { return }
            await withDiscardingTaskGroup { calls in
                for member in watch.ring.members {
                    let client = transport.client(of: member)
                    // Errors are ignored, because the next report replaces a failed one.
                    calls.addTask {
                        for name in unreached where name != member.instance && !Task.isCancelled {
                            try? await client.noteMissedWrites(of: name)
                        }
                    }
                }
                try? await clock.sleep(Self.interval)
                calls.cancelAll()
            }
        }
    }
}
