internal import BackgroundWork
internal import Ingestion
internal import LocalFiles
internal import ServiceLifecycle
internal import Telemetry

/// Replays the write-ahead log when a single-process server starts.
///
/// The process accepts writes during the replay, but serves reads only after the replay has finished.
struct ReplayService: Service {
    let node: IngesterNode
    let record: SingleLogRecord
    let readiness: Readiness

    func run() async throws {
        do {
            // If the process stops first, the rest of the log is replayed at the next start.
            try await GracefulStop.cancelling { try await replayAndRecord() }
        } catch is CancellationError {}
    }

    private func replayAndRecord() async throws {
        let isDamaged = try await node.replay().isDamaged
        // If samples were lost, record that now, so that even the first query warns of it. If this fails,
        // `keepUpToDate` retries.
        try? await record.begin(isDamaged: isDamaged)
        node.ingester.setLife(.active)
        readiness.set(RingMemberService.condition, .ready)
        await record.keepUpToDate(isDamaged: isDamaged)
    }
}
