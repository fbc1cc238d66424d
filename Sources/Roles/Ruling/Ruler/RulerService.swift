internal import BackgroundWork
package import ClusterInterface
package import Logging
internal import ServiceLifecycle
package import Telemetry

/// Evaluates rules from the moment at which the process is ready.
package struct RulerService: Service {
    private let ruler: Ruler
    private let sources: RuleSources
    private let copies: (any StoreCopies)?
    private let readiness: Readiness
    private let clock: any ProcessClock
    private let logger: Logger

    /// How often to look for evaluations that are due.
    private static let interval = Duration.milliseconds(250)
    /// How often to look for alerts that no evaluation has sent, in milliseconds.
    private static let alertInterval: Int64 = 2000
    /// The longest normal gap between two checks, in milliseconds.
    ///
    /// A longer gap means that the process was paused and accepted no writes.
    private static let longestPause: Int64 = 5000
    /// The maximum number of states that are stored between two checks of the leases.
    private static let maximumSaves = 100
    /// How often a copy of the groups and their states is saved for use during a store outage, in milliseconds.
    private static let copyInterval: Int64 = 30_000

    package init(
        ruler: Ruler,
        sources: RuleSources,
        copies: (any StoreCopies)?,
        readiness: Readiness,
        clock: any ProcessClock,
        logger: Logger
    ) {
        self.ruler = ruler
        self.sources = sources
        self.copies = copies
        self.readiness = readiness
        self.clock = clock
        self.logger = logger
    }

    package func run() async throws {
        // Wait for readiness: there is no data to evaluate while ingesters replay their log or the store is
        // unavailable.
        while !readiness.isReady, await pause() {}
        await withDiscardingTaskGroup { tasks in
            // The store is polled in a separate task, so that evaluations do not wait for it.
            tasks.addTask { await followStore() }
            tasks.addTask {
                await PeriodicJob(every: .milliseconds(WorkerShare.renewalInterval), on: clock).run
                { await ruler.beat() }
            }
            tasks.addTask {
                await PeriodicJob(
                    every: .milliseconds(Self.copyInterval),
                    startsAtOnce: true,
                    on: clock
                ).run { await saveCopy() }
            }
            var nextLook = clock.uptime
            var last = clock.wallClock
            while await pause() {
                let now = clock.wallClock
                if now - exchange(&last, with: now) > Self.longestPause {
                    ruler.noteInterruption(at: now)
                }
                ruler.takeReceipts()
                if clock.uptime >= nextLook {
                    nextLook = clock.uptime + Self.alertInterval
                    ruler.followAlerts(at: now)
                    ruler.releaseMemoryOfEndedGroups()
                }
                for due in ruler.takeDue(at: now) {
                    tasks.addTask(executorPreference: ruler.evaluator.executors(due.key.tenant)) {
                        await ruler.evaluate(due, at: now)
                    }
                }
            }
        }
        await ruler.stop()
    }

    /// - Returns: False if the process is stopping.
    private func pause() async -> Bool {
        (try? await clock.sleep(Self.interval)) != nil && !Task.isShuttingDownGracefully
    }

    /// Reads rules, agrees with other processes about who evaluates them, and stores states.
    private func followStore() async {
        var next = clock.uptime
        var maySave = true
        repeat {
            var isTime = clock.uptime >= next
            if isTime {
                next = clock.uptime + WorkerShare.renewalInterval
                await sources.poll()
                if !sources.stored.isRead { restoreGroups() }
            }
            guard sources.areRead else { continue }
            if sources.takeChange() {
                let snapshot = sources.snapshot
                ruler.replaceGroups(
                    snapshot.readyGroups,
                    storedAt: snapshot.storedAt,
                    loading: snapshot.loading,
                    formerTenants: sources.stored.tenants,
                    at: clock.wallClock
                )
                isTime = true
            }
            if isTime { maySave = await share() }
            if maySave { maySave = await ruler.saveChanged(atMost: Self.maximumSaves) }
        } while await pause()
    }

    private func saveCopy() async {
        guard let copies, !ruler.isStoreAway, let copy = try? await RuleCopy(of: ruler.store) else {
            return
        }
        copies.save(copy, as: .rules)
    }

    private func restoreGroups() {
        guard let copy = copies?.load(RuleCopy.self, from: .rules) else { return }
        sources.stored.restore(copy.groups)
        guard copy.omittedCount > 0 else { return }
        logger.error(
            "the largest rule groups have no copy, and wait for the store",
            metadata: ["groups": "\(copy.omittedCount)"]
        )
    }

    /// - Returns: Whether the store answers.
    private func share() async -> Bool {
        var isAway = sources.stored.isAway
        do {
            try await ruler.share(at: clock.wallClock)
        } catch {
            if !ruler.isStoreAway {
                logger.warning("rules go on without the store", metadata: ["error": "\(error)"])
            }
            isAway = true
        }
        ruler.note(isStoreAway: isAway, at: clock.wallClock)
        if isAway {
            await ruler.share(
                from: { copies?.load(RuleCopy.self, from: .rules)?.states ?? [] },
                isRestart: sources.stored.isRestored,
                at: clock.wallClock
            )
        } else {
            await ruler.endRemovedGroups(at: clock.wallClock)
        }
        return !isAway
    }
}
