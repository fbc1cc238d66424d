internal import ClusterInterface
internal import HeadStorage
internal import MetricsModel
internal import Synchronization
internal import WriteAheadLog

/// Withdraws samples that the other replicas have refused; see `docs/design/merging.md`.
extension Ingester {
    /// The maximum number of floats that are withdrawn each time the head is locked; the same limit applies separately
    /// to histograms.
    private static let withdrawnPerSlice = 256

    private struct Progress {
        var reading: RepeatedSamples.Reading
        /// The number of times that each timestamp occurs in the current row, for the timestamps that are not processed
        /// yet.
        var counts: [Int64: Int] = [:]
        var ticket: LogTicket?
    }

    func withdraw(_ batch: WriteBatch, since receipt: UInt64) async throws -> WriteAnswer {
        var (answer, progress) = (WriteAnswer(), Progress(reading: .init(receipt: receipt)))
        for row in 0..<batch.rowCount {
            var (floats, histograms) = (
                batch.sampleRange(ofRow: row), batch.histogramRange(ofRow: row)
            )
            let first = floats.first ?? batch.timestamps.count + histograms.lowerBound
            let times = batch.timestamps[floats] + batch.histograms.timestamps[histograms]
            progress.counts = Dictionary(times.lazy.map { ($0, 1) }, uniquingKeysWith: +)
            var left = Set(times)
            while !floats.isEmpty || !histograms.isEmpty {
                let slice = batch.withdrawn(
                    ofRow: row,
                    floats: floats.prefix(Self.withdrawnPerSlice),
                    histograms: histograms.prefix(Self.withdrawnPerSlice)
                )
                floats = floats.dropFirst(Self.withdrawnPerSlice)
                histograms = histograms.dropFirst(Self.withdrawnPerSlice)
                left.subtract(try await withdraw(slice, of: batch.tenant, &progress))
                await Task.yield()
            }
            guard !left.isEmpty else { continue }
            answer.refusals.append(.init(row: UInt32(row), sample: UInt32(first), reason: .tooOld))
        }
        if let ticket = progress.ticket { try await journal.wait(for: ticket) }
        return answer
    }

    /// - Returns: The timestamps of the samples that are certainly gone.
    private func withdraw(
        _ withdrawn: WithdrawnSamples,
        of tenant: TenantID,
        _ progress: inout Progress
    ) async throws -> Set<Int64> {
        let head = try await replayer.gate.heads(heads).head(of: tenant)
        return head.state.withLock { state in
            guard !state.isForgotten, log.failureReason == nil else { return [] }
            var released: Set<Int64> = []
            repeated.withLock { repeated in
                for time in withdrawn.samples.timestamps + withdrawn.samples.histograms.timestamps {
                    guard let count = progress.counts.removeValue(forKey: time) else { continue }
                    let key = RepeatedSamples.key(withdrawn.series, time)
                    if repeated.release(key, count: count, &progress.reading) {
                        released.insert(time)
                    }
                }
            }
            var withdrawn = withdrawn
            withdrawn.samples.removeAll { !released.contains($0) }
            guard !withdrawn.samples.isEmpty else { return [] }
            let removed = state.head.withdraw(withdrawn)
            guard !removed.isEmpty else { return [] }
            // Log only the samples that were really removed. The head keeps the samples of a sealed cut (a cut that is
            // being stored), because they may already be in a block. A replay does not know which cuts were sealed, so
            // it would remove these samples if the record listed them.
            withdrawn.samples.removeAll { !removed.contains($0) }
            let change = latestChange.add(1, ordering: .relaxed).newValue
            for time in removed.sorted() { _ = state.changes.note(time, number: change) }
            progress.ticket = journal.append(LogRecordEncoder.withdrawal(withdrawn, tenant: tenant))
            // A temporary head holds the writes that arrive during a replay. Do not report its samples as withdrawn,
            // because they may still end up in a block: if memory is short, the replay may flush them before it reads
            // the record of their withdrawal.
            return head.isTemporary ? [] : removed
        }
    }
}

extension WriteBatch {
    fileprivate func withdrawn(
        ofRow row: Int,
        floats: Range<Int>,
        histograms range: Range<Int>
    ) -> WithdrawnSamples {
        var withdrawn = WithdrawnSamples(series: fingerprints[row])
        withdrawn.samples.timestamps = Array(timestamps[floats])
        withdrawn.samples.values = Array(values[floats])
        withdrawn.samples.histograms.timestamps = Array(histograms.timestamps[range])
        withdrawn.samples.histograms.values = Array(histograms.values[range])
        return withdrawn
    }
}
