internal import BackgroundWork
internal import ClusterInterface
internal import CoreMetrics
internal import Logging
internal import MetricsModel
internal import Querying
internal import ServiceLifecycle
internal import StorageSchema
internal import Telemetry

/// Keeps the copy of unacknowledged losses up to date, and reports them in the log and in a metric.
package struct LossWatch: Service {
    let copy: LossCopy
    let store: any RoleStore
    /// The file in which the losses are saved on disk; nil in a process without an ingester.
    let file: LossFile?
    let interval: Duration
    let clock: any ProcessClock
    let logger: Logger

    private static let reminderInterval = Duration.seconds(600)

    func run() async throws {
        let count = Gauge(
            label: "engram_data_losses",
            help: "Losses of samples that no operator has acknowledged."
        )
        var reported: Set<DataLoss> = []
        var (known, saved) = (file?.read(), file?.read())
        var reminder = Reminder(every: Self.reminderInterval, on: clock)
        var refusals = (imports: reminder, losses: reminder)
        await PeriodicJob(every: interval, startsAtOnce: true, on: clock).run {
            do {
                if file != nil {
                    let imported = try await checkImports(
                        known?.latestImport ?? 0,
                        &refusals.imports
                    )
                    known = try await restore(known)
                    known?.latestImport = imported
                }
                try await copy.refresh()
            } catch {
                // Log only if the database refused the call, because `StoreWatch` reports a database that does not
                // answer.
                if let cause = (error as? StoreError)?.refusal, refusals.losses.isDue(while: true) {
                    logger.warning(
                        "cannot update the list of losses",
                        metadata: ["error": "\(cause)"]
                    )
                }
                return
            }
            let losses = copy.losses
            count.record(losses.count)
            for loss in losses where !reported.contains(loss) { logger.report(loss) }
            reported = Set(losses)
            // Do not save losses with the cause `objectsUnknown`, which means that the bucket has blocks that the
            // catalog lacks. Such a loss needs no copy on disk, because the bucket itself is the evidence. Also, a
            // recovery deletes the record of such a loss without an operator's acknowledgement.
            known?.losses = losses.filter { $0.cause != .objectsUnknown }
            if let known, known != saved, save(known, &reminder) { saved = known }
        }
    }

    /// Returns the time of the latest import, or `known` if the database refuses the check.
    private func checkImports(_ known: Int64, _ reminder: inout Reminder) async throws -> Int64 {
        do {
            return try await store.checkImports(known: known)
        } catch {
            guard let cause = (error as? StoreError)?.refusal else { throw error }
            if reminder.isDue(while: true) {
                logger.warning(
                    "cannot check whether the database has lost imports",
                    metadata: ["error": "\(cause)"]
                )
            }
            return known
        }
    }

    /// Records the losses from the file in the store, because the store may lack them.
    ///
    /// - Returns: The new contents of the file for this store, with an empty list of losses.
    private func restore(_ known: LossFile.Contents?) async throws -> LossFile.Contents {
        let cluster = try await store.clusterID()
        guard let known else {
            let isEmpty = try await store.tenantsWithBlocks(after: nil, limit: 1).isEmpty
            let end = isEmpty ? 0 : clock.wallClock
            return LossFile.Contents(cluster: cluster, earlierBlocksEnd: end)
        }
        // Skip the losses that `LossCopy` holds, because it records them in the store itself. Some of the other losses
        // may have been acknowledged, but recording those again is harmless.
        let copied = copy.losses
        for loss in known.losses where !copied.contains(loss) { try await store.record(loss) }
        if known.cluster == cluster {
            return LossFile.Contents(cluster: cluster, earlierBlocksEnd: known.earlierBlocksEnd)
        }
        let earlier = TimeRange(start: 0, end: max(0, known.earlierBlocksEnd))
        try await store.record(DataLoss(tenant: nil, range: earlier, cause: .databaseWentBack))
        return LossFile.Contents(cluster: cluster, earlierBlocksEnd: 0)
    }

    /// - Returns: Whether the write succeeded.
    private func save(_ contents: LossFile.Contents, _ reminder: inout Reminder) -> Bool {
        do {
            try file?.write(contents)
            return true
        } catch {
            if reminder.isDue(while: true) {
                logger.warning("cannot save the list of losses", metadata: ["error": "\(error)"])
            }
            return false
        }
    }
}

extension Logger {
    func report(_ loss: DataLoss) {
        error(
            loss.cause == .objectsUnknown
                ? "the catalog lacks blocks or deletions that are in the bucket; run engram blocks recover"
                : "samples may be lost for good; see engram losses",
            metadata: [
                "tenant": "\(loss.tenant?.name ?? "all")",
                "from": "\(CalendarDate.text(milliseconds: loss.range.start))",
                "to": "\(CalendarDate.text(milliseconds: loss.range.end))",
                "cause": "\(loss.cause.rawValue)",
            ]
        )
    }
}
