internal import BackgroundWork
internal import ClusterMembership
internal import HashRing
internal import Ingestion
internal import Logging
internal import ServiceLifecycle
internal import Telemetry

/// Keeps an ingester on the ring.
///
/// When the process has to stop, the ingester stores everything and leaves.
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
        // Otherwise the log was not read to its end, and there is more to store.
        guard node.ingester.life.takesReads else { return }
        node.rememberStored()
        guard gaps.gap == nil else {
            return logger.warning(
                "this ingester stays on the ring as missing: others have not stored the samples that its log has lost"
            )
        }
        // If the file stays, the next start only keeps the name.
        try? name.remove()
        guard control.wantsStop else { return }
        // The operator ends the process. If it ended by itself, a supervisor would start it again.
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

/// Another process has this ingester's identity; this one must end.
struct FencedError: Error, CustomStringConvertible {
    var description: String {
        "another process has taken this ingester's identity (ring.instanceID); this one stops"
    }
}
