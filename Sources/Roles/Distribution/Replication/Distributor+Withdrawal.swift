internal import ClusterInterface
internal import MetricsModel

extension Distributor {
    /// Makes the replicas withdraw refused samples, and returns whether it is certain that no replica still holds one.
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
            replies: replies
        )
        // Like the tasks that write to the replicas, these tasks continue if the client closes its connection.
        var tasks: [Task<Bool, Never>] = []
        for case (let target, .stored(_, let receipt?)) in replies.enumerated()
        where !withdrawal.samples[target].isEmpty {
            let client = destinations.clients[plan.targets[target].member]
            let batch = write.withdrawal(of: withdrawal.samples[target], with: receipt)
            tasks.append(
                Task.immediate(executorPreference: shortWorkExecutors(write.tenant)) {
                    (try? await client.write(batch))?.refusals.isEmpty == true
                }
            )
        }
        var isComplete = !withdrawal.isIncomplete
        for task in tasks where await !task.value { isComplete = false }
        if !isComplete { metrics.countUnconfirmedWithdrawal() }
        return isComplete
    }
}

extension PreparedWrite {
    /// The batch that withdraws some floats and histograms, with one row for each series.
    fileprivate func withdrawal(of samples: [Int], with receipt: UInt64) -> WriteBatch {
        var batch = WriteBatch(tenant: tenant)
        batch.withdrawnReceipt = receipt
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
