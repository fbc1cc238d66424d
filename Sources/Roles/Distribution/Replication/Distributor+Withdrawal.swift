internal import ClusterInterface
internal import MetricsModel

extension Distributor {
    /// Has the replicas take back refused samples, and returns whether none can have kept one.
    func withdraw(
        _ refused: [QuorumWrite.RefusedSample],
        of write: PreparedWrite,
        _ plan: WritePlan,
        _ replies: [Withdrawal.Reply],
        from destinations: WriteTargets
    ) async -> Bool {
        let withdrawal = Withdrawal(
            of: refused,
            groups: plan.groups,
            replies: replies,
            row: write.row(ofSample:)
        )
        // These tasks go on if the client closes its connection, as those of the write do.
        let tasks = zip(plan.targets, withdrawal.samples).filter { !$1.isEmpty }.map {
            target,
            samples in
            let client = destinations.clients[target.member]
            return Task.immediate(executorPreference: shortWorkExecutors(write.tenant)) {
                (try? await client.write(write.withdrawal(of: samples)))?.refusals.isEmpty == true
            }
        }
        var isComplete = !withdrawal.isIncomplete
        for task in tasks where await !task.value { isComplete = false }
        if !isComplete { metrics.countUnconfirmedWithdrawal() }
        return isComplete
    }
}

extension PreparedWrite {
    /// The batch that takes back some floats and histograms, with one row for each series.
    fileprivate func withdrawal(of samples: [Int]) -> WriteBatch {
        var batch = WriteBatch(tenant: tenant)
        batch.isWithdrawal = true
        let series = Dictionary(grouping: samples) { fingerprints[row(ofSample: $0)] }
        for (fingerprint, samples) in series.sorted(by: { $0.key < $1.key }) {
            for (kind, index) in samples.lazy.map(place(ofSample:)) {
                if kind == .float {
                    batch.timestamps.append(timestamps[index])
                    batch.values.append(values[index])
                } else if kind == .histogram {
                    batch.histograms.timestamps.append(histograms.timestamps[index])
                    batch.histograms.values.append(histograms.values[index])
                }
            }
            batch.fingerprints.append(fingerprint)
            batch.keyEnds.append(0)
            batch.sampleEnds.append(UInt32(batch.timestamps.count))
            batch.histogramEnds.append(UInt32(batch.histograms.timestamps.count))
        }
        if batch.histograms.isEmpty { batch.histogramEnds = [] }
        return batch
    }
}
