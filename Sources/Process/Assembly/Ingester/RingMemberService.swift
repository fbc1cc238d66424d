internal import BackgroundWork
internal import ClusterMembership
internal import HashRing
internal import Ingestion
internal import Logging
internal import ServiceLifecycle
internal import Telemetry

/// Keeps an ingester on the ring.
///
/// When the process has to stop, the ingester flushes all samples and leaves the ring.
struct RingMemberService: Service {
    let lifecycle: MemberLifecycle
    let control: MemberControl
    let gaps: LogGapWatch
    let node: IngesterNode
    let name: InstanceFile
    let readiness: Readiness
    let logger: Logger

    static let condition = "ingester"

    func run() async throws {
        let reason: RingMembership.StopReason
        do {
            reason = try await withGracefulShutdownHandler {
                try await lifecycle.run()
            } onGracefulShutdown: {
                lifecycle.stop()
            }
        } catch is CancellationError {
            return
        }
        if reason == .fenced { throw FencedError() }
        // An ingester serves reads as soon as its replay has finished.
        guard node.ingester.life.takesReads else {
            return logger.warning(
                "stopping without a flush because the replay did not finish; keep the log and start this ingester again"
            )
        }
        node.rememberStored()
        guard gaps.gap == nil else {
            return logger.warning(
                "this ingester stays on the ring as missing: others have not stored the samples that its log has lost"
            )
        }
        // Ignore a failure to remove the instance file. If the file remains, the only effect is that the next run has
        // to use the same instance name.
        try? name.remove()
        guard control.wantsStop else { return }
        // Wait for the operator to stop the process. If the process exited by itself, a supervisor would restart it.
        readiness.set(
            Self.condition,
            .notReady(reason: "left the ring; the process can be stopped")
        )
        logger.info(
            "everything is flushed and the ingester has left the ring; the process can be stopped"
        )
        await GracefulStop.wait()
    }
}

/// The error that stops this process because another process has taken its ingester's identity.
struct FencedError: Error, CustomStringConvertible {
    var description: String {
        "another process has taken this ingester's identity (ring.instanceID); this one stops"
    }
}
