internal import ClusterInterface
package import Logging
internal import Machine
internal import ServiceLifecycle
package import Telemetry

/// Evaluates rules while the process is ready.
package struct RulerService: Service {
    let ruler: Ruler
    let folder: RuleFolder?
    let stored: StoredRules
    let readiness: Readiness
    let logger: Logger

    /// How often to look for evaluations that are due.
    private static let interval = Duration.milliseconds(250)
    /// How often to read rules, and to agree with other processes about who evaluates them.
    private static let storeInterval = Duration.milliseconds(WorkerShare.renewalInterval)

    package init(
        ruler: Ruler,
        folder: RuleFolder?,
        stored: StoredRules,
        readiness: Readiness,
        logger: Logger
    ) {
        self.ruler = ruler
        self.folder = folder
        self.stored = stored
        self.readiness = readiness
        self.logger = logger
    }

    func run() async throws {
        // Ingesters that read their log and stores that are away have no data to evaluate yet.
        while !readiness.isReady, !isStopping { try? await Task.sleep(for: Self.interval) }
        await withDiscardingTaskGroup { tasks in
            // Evaluations do not wait for the store.
            tasks.addTask { await followStore() }
            while !isStopping {
                if readiness.isReady {
                    let now = SystemClock.now()
                    for due in ruler.takeDue(at: now) {
                        tasks.addTask { await ruler.evaluate(due, at: now) }
                    }
                }
                try? await Task.sleep(for: Self.interval)
            }
        }
        await ruler.stop()
    }

    private var isStopping: Bool { Task.isShuttingDownGracefully || Task.isCancelled }

    private func followStore() async {
        let clock = ContinuousClock()
        var next = clock.now
        var files: [RuleGroupKey: RuleGroup] = [:]
        var isChanged = false
        var isAway = false
        while !isStopping {
            let now = SystemClock.now()
            var isTime = clock.now >= next
            if isTime {
                next = clock.now + Self.storeInterval
                if let groups = folder?.changedGroups() {
                    files = groups
                    isChanged = true
                }
                await stored.poll()
            }
            if stored.takeChange() { isChanged = true }
            if isChanged, stored.isRead {
                isChanged = false
                // A file counts more than a group of the same name in the store.
                let (groups, storedAt) = stored.snapshot
                ruler.replaceGroups(
                    groups.merging(files) { _, file in file },
                    storedAt: storedAt.filter { files[$0.key] == nil },
                    at: now
                )
                isTime = true
            }
            if isTime, stored.isRead {
                do {
                    try await ruler.share(at: now)
                    isAway = false
                } catch {
                    if !isAway {
                        logger.warning("rules wait for the store", metadata: ["error": "\(error)"])
                    }
                    isAway = true
                }
                await ruler.endRemovedGroups(at: now)
            }
            try? await Task.sleep(for: Self.interval)
        }
    }
}
