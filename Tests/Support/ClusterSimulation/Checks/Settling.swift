internal import ClusterInterface
internal import ClusterMembership
internal import Distribution
internal import HashRing
internal import Ingestion
internal import MetricsModel
internal import Querying

/// The checks at the end of a run, when there are no faults any more.
extension SimulatedCluster {
    /// The time within which every process must serve again, allowing for heartbeats, polls, replays and backoff.
    private static let recoverySeconds: Int64 = 90
    /// The time after which all past windows must be in blocks.
    ///
    /// It allows for the longest backoff after failed flushes, and then for a whole flush. In a flush, an ingester
    /// first stores its own share of the series, and later the series that no other replica has stored.
    private static let flushSeconds: Int64 = 400

    func settle(_ pair: HAPair, _ retention: RetentionWorkload) {
        serveAgain()
        guard failures.isEmpty else { return }
        figures[.recovery] += 1
        let idleSince = simulator.now
        pair.checkFailover()
        storeEverything(idleSince: idleSince)
        guard failures.isEmpty else { return }
        hasUnseenDamage = false
        // With only these faults, no loss may be recorded. Other faults may damage logs, or keep ingesters away for so
        // long that the cluster gives them up.
        if faults.isSubset(of: [.goingBack, .delay, .repetition, .clockSkew]), !mayRecordLoss,
            let loss = database.losses.first(where: { $0.cause != .objectsUnknown })
        {
            return fail("a loss is recorded although ingesters had all samples: \(loss)")
        }
        askAll("after all windows were stored")
        guard failures.isEmpty else { return }
        mergeDays()
        askAll("after days were merged")
        if failures.isEmpty { retention.checkRemoval() }
        guard failures.isEmpty, let bucket else { return }
        bucket.settle()
        if failures.isEmpty { bucket.checkCopy() }
        if failures.isEmpty { askAll("after all blocks were moved") }
        if failures.isEmpty { bucket.checkRecovery() }
    }

    /// Checks that every process accepts and answers requests again.
    private func serveAgain() {
        run(forSeconds: Self.recoverySeconds)
        guard failures.isEmpty else { return }
        for machine in machines where !machine.isServing && !machine.hasLeft {
            return fail(
                "\(machine.name) does not serve \(Self.recoverySeconds) s after all faults were repaired"
            )
        }
        for client in clients {
            for distributor in distributors {
                let isWritten = perform(withinSeconds: 60) {
                    await client.write(tries: 1, to: distributor)
                }
                guard failures.isEmpty else { return }
                guard isWritten == true else {
                    return fail(
                        "\(distributor.name) accepts no write after all faults were repaired"
                    )
                }
            }
        }
        // The queries of a tenant whose flush is postponed may have to wait for that flush if an ingester's log has a
        // gap, or if two ingesters have missed deletions. All other queries must be answered now.
        let pauses = flushPauses
        let members = database.members.values.map(\.member)
        let unrestored = machines.count {
            $0.isRunning && $0.disk.texts["unrestored-tenants"] != nil
        }
        let mayWait = members.contains { $0.gap != nil } || unrestored > 1
        let asked = clients.filter { !mayWait || pauses[$0.tenant] == nil }
        ask(asked, "after all faults were repaired")
        guard failures.isEmpty, let end = pauses.values.max() else { return }
        run(forSeconds: (end - simulator.wallClock) / 1000 + Self.recoverySeconds)
        figures[.flushPause] += 1
        if failures.isEmpty { askAll("after all pauses of flushes had ended") }
    }

    /// The tenants whose flush is postponed on some ingester, each with the time at which its last postponement ends.
    private var flushPauses: [TenantID: Int64] {
        let lines = machines.filter(\.isRunning)
            .flatMap { ($0.disk.texts["running-flushes"] ?? "").split(separator: "\n") }
        var pauses: [TenantID: Int64] = [:]
        for client in clients {
            pauses[client.tenant] = lines.filter {
                $0.hasPrefix("flush of tenant \(client.tenant)\t")
            }
            .compactMap { $0.split(separator: "\t").last.flatMap { Int64($0) } }
            .filter { $0 > simulator.wallClock - 10_000 }.max()
        }
        return pauses
    }

    /// Sends a query of every tenant to every querier, and checks the answers.
    private func askAll(_ when: String) { ask(clients, when) }

    private func ask(_ clients: [Client], _ when: String) {
        for client in clients {
            for querier in queriers {
                let isAnswered = perform(withinSeconds: 90) { await client.query(to: querier) }
                guard failures.isEmpty else { return }
                guard isAnswered == true else {
                    return fail("\(querier.name) answers no query \(when)")
                }
            }
        }
    }

    /// Checks that every ingester stores what it has, even without the other ingesters.
    private func storeEverything(idleSince: Int64) {
        let window = settings.ingestion.blockDuration / 1000
        run(forSeconds: window + Self.flushSeconds - (simulator.now - idleSince) / 1_000_000)
        guard failures.isEmpty else { return }
        for machine in machines where machine.isServing {
            let limit = 2 * window + Self.flushSeconds
            guard let age = machine.ingester?.unstoredAge, age <= limit * 1000 else {
                return fail(
                    "\(machine.name) has samples that it received more than \(limit) s ago and has not stored"
                )
            }
        }
        for client in clients { checkPublished(client) }
    }

    /// Checks that ingesters have not stored too many copies of the samples.
    ///
    /// If nothing went wrong, each sample is stored once, except for late samples. Otherwise each replica may store it,
    /// and may store it again if a crash made the ingester forget what it had stored.
    private func checkPublished(_ client: Client) {
        // A bucket or a rollout also leads to extra copies. Ingesters do not check whether a block in the bucket
        // already has their samples. In a rollout, an ingester that stops flushes a partial window, so its series
        // differ from the series of the other replicas.
        let isUndisturbed =
            faults.isEmpty && !client.deletes && bucket == nil && !settings.hasRollouts
        // Every replica may store its own copy of a late sample. The sample may reach one replica before a cut and
        // another replica after it. The first replica's block may then be merged before the others look for it.
        let lateCopies =
            client.model.series[Client.lateSeries].count * (settings.replicationFactor - 1)
        let limit =
            isUndisturbed
            ? client.model.count + lateCopies
            : client.model.count * (settings.replicationFactor + 2)
        let published = database.publishedSamples[client.tenant, default: 0]
        figures[isUndisturbed ? .storedOnce : .storedCopies] += 1
        guard published > limit else { return }
        fail(
            "ingesters stored \(published) samples of \(client.tenant), expected at most \(limit)"
        )
    }

    /// Checks that the blocks of a merged day hold each sample once.
    private func mergeDays() {
        run(forSeconds: 240)
        guard failures.isEmpty else { return }
        figures.blocksStored = database.liveRecords.count
        let midnight = simulator.wallClock - simulator.wallClock % 86_400_000
        for client in clients {
            let sent = client.model.series.reduce(0) { $0 + $1.keys.count { $0 < midnight } }
            let records = database.liveRecords.filter { $0.tenant == client.tenant }
            let counts = records.filter { $0.range.start < midnight }.map(\.sampleCount)
            // Once a day's merged block is in the bucket, late samples of that day stay in separate small blocks, which
            // may duplicate samples of the merged block. So with a bucket, count only the largest block.
            let stored = bucket == nil ? counts.reduce(0, +) : counts.max() ?? 0
            figures[.mergedDay] += 1
            guard stored <= sent else {
                return fail(
                    "\(client.tenant) has \(stored) samples of the finished day in blocks, "
                        + "but has sent \(sent): \(records)"
                )
            }
            let waiting = database.rows.values.filter {
                $0.block.record.tenant == client.tenant && !$0.isLive
                    && ($0.removeAfter ?? .max) < database.now - 200_000
            }
            guard waiting.isEmpty else {
                return fail(
                    "\(client.tenant) has \(waiting.count) retired blocks that should have been removed"
                )
            }
        }
    }
}
