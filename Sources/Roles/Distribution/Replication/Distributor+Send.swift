internal import ClusterInterface
internal import HashRing
internal import MetricsModel
internal import Synchronization
internal import Telemetry

extension Distributor {
    /// Replicates a prepared request, and returns as soon as its outcome is certain.
    public func send(_ write: PreparedWrite) async throws(PushError) -> PushOutcome {
        switch write.standing {
        case .stored: break
        case .deduplicated(let cluster):
            metrics.count(deduplicated: write, of: cluster)
            return .deduplicated(write.all)
        case .unsettled(let unsettled): return try await sendSettled(unsettled)
        }
        do throws(PushError) {
            let outcome = try await traced("replicate") { span async throws(PushError) in
                span?.set("engram.series", write.rowCount)
                span?.set("engram.samples", write.received)
                let outcome = try await replicate(write)
                if let message = outcome.message { span?.set("engram.refused", message) }
                return outcome
            }
            if let claim = write.claim { tracker?.noteStored(claim) }
            metrics.count(outcome, of: write)
            for (reason, count) in outcome.refused where !reason.isIntended {
                refusals.note(reason.rawValue, of: write.tenant.name, samples: count) {
                    outcome.message ?? ""
                }
            }
            return outcome
        } catch {
            metrics.count(write)
            count(error, of: write.tenant.name, samples: write.received)
            throw error
        }
    }

    /// The names of the ingesters that writes have not reached since the last call, sorted.
    package func takeUnreachedIngesters() -> [String] {
        unreached.withLock { exchange(&$0, with: []) }.sorted().map(\.string)
    }

    func replicate(_ write: PreparedWrite) async throws(PushError) -> PushOutcome {
        guard write.rowCount > 0 || !write.metadata.isEmpty else {
            return makeOutcome(of: write, refused: [])
        }
        let destinations = ring.current(for: write.tenant)
        let plan: WritePlan
        do throws(PlanError) {
            plan = try WritePlan(write, to: destinations, quorum: quorum)
        } catch {
            throw unavailable(
                accepted: 0,
                required: error.required,
                cause: error.domains < error.healthy
                    ? "the healthy ingesters are in \(error.domains) zones only"
                    : "\(error.healthy) healthy ingesters are "
                        + (destinations.ring.isPart
                            ? "in the tenant's shard of \(destinations.ring.members.count) "
                                + "(limits.ingestionTenantShardSize)" : "on the ring")
            )
        }
        let progress = WriteProgress(
            quorum: QuorumWrite(groups: plan.groups, domains: plan.domains),
            targetCount: plan.targets.count,
            background: background
        )
        if plan.targets.count == 1 {
            await deliver(0, of: plan, write, to: destinations, progress: progress)
        } else {
            for target in plan.targets.indices {
                // The tasks are unstructured for two reasons. First, the write to a slow replica may outlast the
                // request (within the limit on background writes). Second, all writes must continue if the client
                // closes its connection.
                //
                // Each task begins on this thread, because encoding a batch takes less time than waking another thread.
                Task.immediate(executorPreference: shortWorkExecutors(write.tenant)) {
                    await self.deliver(
                        target,
                        of: plan,
                        write,
                        to: destinations,
                        progress: progress
                    )
                }
            }
            await progress.waitForOutcome()
        }
        let (outcome, cause) = progress.result
        switch outcome {
        case .acknowledged(let refused):
            var outcome = makeOutcome(of: write, refused: refused)
            if plan.targets.count > 1, refused.contains(where: Withdrawal.concerns),
                await !withdraw(refused, of: write, plan, progress.replies, from: destinations)
            {
                outcome.noteUnconfirmedWithdrawal()
            }
            return outcome
        case .failed where progress.isTooLarge:
            throw .tooLarge("one series has too many samples for a message to an ingester")
        case .failed(let accepted, let required) where progress.isRingRefused:
            ringRefusedAt.withLock { $0 = write.time }
            throw unavailable(accepted: accepted, required: required, cause: Self.outdatedRingCause)
        case .failed(let accepted, let required):
            throw unavailable(accepted: accepted, required: required, cause: cause)
        case .waiting:
            preconditionFailure("all \(plan.targets.count) replicas answered, nothing is decided")
        }
    }

    /// Sends one batch to an ingester.
    ///
    /// Series that the ingester does not know are sent again with their labels.
    private func deliver(
        _ index: Int,
        of plan: WritePlan,
        _ write: PreparedWrite,
        to destinations: WriteTargets,
        progress: WriteProgress
    ) async {
        let target = plan.targets[index]
        do {
            let answer = try await destinations.write(target.batch, to: target.member)
            var refused = try plan.refusals(in: answer, to: target, of: write)
            var introduced = target.rowsWithKey.map {
                write.fingerprints[target.requestRow(Int($0))]
            }
            if !answer.unknownRows.isEmpty {
                let resent = target.resend(answer.unknownRows, of: write)
                metrics.count(resentSeries: answer.unknownRows.count)
                let second = try await destinations.write(resent.batch, to: target.member)
                guard second.unknownRows.isEmpty else { throw AnswerError.stillUnknown }
                refused += try plan.refusals(in: second, to: resent, of: write)
                introduced += resent.batch.fingerprints
            }
            if !introduced.isEmpty {
                known.note(
                    introduced,
                    sentTo: destinations.slots[target.member],
                    tenant: write.seed,
                    salt: write.salt
                )
            }
            metrics.countStoredReplica()
            progress.record(.stored(refused: refused, receipt: answer.receipt), from: index)
        } catch {
            metrics.count(ReplicaFailure(error))
            if (error as? any ReplicaError)?.isTooLarge == true { progress.isTooLarge = true }
            if error as? IngesterError == OutdatedRing.refusal { progress.isRingRefused = true }
            let instance = destinations.ring.members[target.member].instance
            if [.unreachable, .timeout].contains(ReplicaFailure(error)) {
                unreached.withLock { _ = $0.insert(ByteString(instance)) }
            }
            let reply: Withdrawal.Reply =
                ReplicaFailure(error) == .notAccepting ? .turnedAway : .unknown
            progress.record(reply, from: index, cause: "\(instance): \(error)")
        }
    }

    private func makeOutcome(
        of write: PreparedWrite,
        refused: [QuorumWrite.RefusedSample]
    ) -> PushOutcome {
        var tally = write.refusals
        var exemplars = write.exemplarRefusals
        var refusedCounts: [PreparedWrite.SampleKind: Int] = [:]
        var metadata = write.metadataRefusals
        var dropped = write.dropped
        for sample in refused {
            let (kind, index) = write.place(ofSample: sample.sample)
            refusedCounts[kind, default: 0] += 1
            switch kind {
            case .float, .histogram:
                tally.add(sample.reason, count: 1) { Self.describe(sample, of: write) }
            case .exemplar where sample.reason == .exemplarsDisabled:
                exemplars.add(silently: sample.reason, count: 1)
                dropped.exemplars += 1
            case .exemplar:
                exemplars.add(sample.reason, count: 1) {
                    let (fault, series) = Self.describe(sample, of: write)
                    return ("exemplar with \(fault)", series)
                }
            case .metadata:
                metadata.add(sample.reason, count: 1) {
                    (write.fault(of: sample), write.metadata[index].name)
                }
            }
        }
        note(tally, exemplars, metadata, of: write)
        var outcome = PushOutcome()
        outcome.samplesWritten = write.timestamps.count - refusedCounts[.float, default: 0]
        outcome.histogramsWritten =
            write.histograms.timestamps.count - refusedCounts[.histogram, default: 0]
        outcome.exemplarsWritten = write.exemplars.count - refusedCounts[.exemplar, default: 0]
        outcome.metadataWritten = write.metadata.count - refusedCounts[.metadata, default: 0]
        outcome.dropped = dropped
        outcome.refused = tally.counts
        outcome.exemplarsRefused = exemplars.counts
        outcome.metadataRefused = metadata.counts
        outcome.message = tally.message(received: write.received)
        outcome.note =
            exemplars.message(received: write.exemplarCount)
            ?? metadata.message(received: write.metadataCount)
        return outcome
    }

    /// Records refusals, so that the tenant can look them up.
    private func note(
        _ samples: RefusalTally,
        _ exemplars: RefusalTally,
        _ metadata: RefusalTally,
        of write: PreparedWrite
    ) {
        let tallies: [(DiscardedSeries.Kind, RefusalTally)] = [
            (.metadata, metadata), (.exemplar, exemplars), (.sample, samples),
        ]
        let found = tallies.flatMap { kind, tally in
            tally.examples.map {
                DiscardedSeries($0, kind, time: write.time, limits: write.limits)
            }
        }
        guard !found.isEmpty else { return }
        discarded.note(found, of: write.tenant.name)
    }

    private static func describe(
        _ sample: QuorumWrite.RefusedSample,
        of write: PreparedWrite
    ) -> (fault: String, series: String) {
        let series = write.withKey(ofRow: write.row(ofSample: sample.sample)) {
            ShortText.series($0, bytes: RefusalTally.describedLength)
        }
        return (write.fault(of: sample), series)
    }

    private func unavailable(accepted: Int, required: Int, cause: String) -> PushError {
        .unavailable(
            accepted: accepted,
            required: required,
            cause: cause,
            retryAfterSeconds: settings.retryAfterSeconds
        )
    }
}

/// The error for an invalid response from an ingester; that ingester is treated as having stored nothing.
enum AnswerError: Error, Equatable, CustomStringConvertible {
    /// The response names a row or sample that was not in the batch.
    case outOfRange
    /// The response reports rows as unknown although they were sent with their labels.
    case stillUnknown

    var description: String {
        switch self {
        case .outOfRange: "answer names samples that were not sent"
        case .stillUnknown: "series are still unknown after their labels were sent"
        }
    }
}

extension WritePlan {
    /// Checks the refusals in an answer and finds their samples in the request.
    fileprivate func refusals(
        in answer: WriteAnswer,
        to target: Target,
        of write: PreparedWrite
    ) throws(AnswerError) -> [QuorumWrite.RefusedSample] {
        guard answer.unknownRows.allSatisfy({ Int($0) < target.batch.rowCount }),
            // Refuse an answer that names more unknown rows than the batch has; otherwise the batch that resends these
            // rows could be larger than the original batch.
            answer.unknownRows.count <= target.batch.rowCount
        else { throw .outOfRange }
        var refused: [QuorumWrite.RefusedSample] = []
        refused.reserveCapacity(answer.refusals.count)
        for refusal in answer.refusals {
            guard refusal.row != WriteAnswer.Refusal.noRow else {
                refused.append(try refusedMetadata(refusal, of: target, write))
                continue
            }
            guard Int(refusal.row) < target.batch.rowCount else { throw .outOfRange }
            guard let sample = target.requestSample(refusal, of: write) else {
                throw .outOfRange
            }
            let row = target.requestRow(Int(refusal.row))
            refused.append(
                QuorumWrite.RefusedSample(
                    sample: sample,
                    group: group(ofRow: row),
                    reason: DiscardReason(refusal.reason)
                )
            )
        }
        return refused
    }

    private func refusedMetadata(
        _ refusal: WriteAnswer.Refusal,
        of target: Target,
        _ write: PreparedWrite
    ) throws(AnswerError) -> QuorumWrite.RefusedSample {
        let batch = target.batch
        let entry = Int(refusal.sample) - batch.sampleCount - batch.exemplars.count
        guard batch.metadata.indices.contains(entry) else { throw .outOfRange }
        let number = target.requestMetadata(entry)
        return QuorumWrite.RefusedSample(
            sample: write.number(ofMetadata: number),
            group: group(ofMetadata: number),
            reason: DiscardReason(refusal.reason)
        )
    }
}

extension WritePlan.Target {
    /// Converts the position of a refused sample in this target's batch to its position in the whole request.
    ///
    /// - Returns: nil if the sample is not in the row that the refusal names.
    fileprivate func requestSample(
        _ refusal: WriteAnswer.Refusal,
        of write: PreparedWrite
    ) -> Int? {
        let row = requestRow(Int(refusal.row))
        let samples = batch.sampleRange(ofRow: Int(refusal.row))
        if samples.contains(Int(refusal.sample)) {
            let first = write.sampleRange(ofRow: row).lowerBound
            return first + Int(refusal.sample) - samples.lowerBound
        }
        let histogram = Int(refusal.sample) - batch.timestamps.count
        let histograms = batch.histogramRange(ofRow: Int(refusal.row))
        if histograms.contains(histogram) {
            let first = write.histogramRange(ofRow: row).lowerBound
            return write.timestamps.count + first + histogram - histograms.lowerBound
        }
        let exemplar = histogram - batch.histograms.timestamps.count
        let exemplars = batch.exemplarRange(ofRow: Int(refusal.row))
        guard exemplars.contains(exemplar) else { return nil }
        let first = write.exemplarRange(ofRow: row).lowerBound
        return write.timestamps.count + write.histograms.timestamps.count + first + exemplar
            - exemplars.lowerBound
    }
}

extension PreparedWrite {
    /// The counts of all samples, histograms and exemplars of the request, for when HA deduplication drops all of it.
    fileprivate var all: IntendedDrops {
        var drops = IntendedDrops()
        drops.samples = received - histogramCount
        drops.histograms = histogramCount
        drops.exemplars = exemplarCount
        return drops
    }

    /// Why ingesters refused a sample, as a text for the client.
    fileprivate func fault(of refused: QuorumWrite.RefusedSample) -> String {
        guard let timestamp = timestamp(ofSample: refused.sample) else {
            return metadataFault(refused.reason)
        }
        let window = ShortText.duration(milliseconds: limits.lateWindowMilliseconds)
        switch refused.reason {
        case .outOfOrder:
            return
                "timestamp \(timestamp) is out of order, which the out-of-order window of "
                + "\(window) does not allow (limits.lateWindow)"
        case .tooOld:
            return
                "timestamp \(timestamp) is out of order and older than the out-of-order window of "
                + "\(window) (limits.lateWindow)"
        case .newValueForTimestamp:
            // Do not change the first words of this message: Grafana matches them to recognise an error that it may
            // ignore.
            return "duplicate sample for timestamp \(timestamp), which keeps its earlier value"
        case .perTenantSeriesLimit:
            return
                "series is new, and the tenant has reached its limit on series "
                + "(\(refused.reason.description(of: limits)))"
        case .perMetricSeriesLimit:
            return
                "series is new, and its metric has reached its limit on series "
                + "(\(refused.reason.description(of: limits)))"
        case .perLabelSetSeriesLimit:
            return
                "series is new, and one of its label sets has reached its limit on series "
                + "(\(refused.reason.description(of: limits)))"
        default: return "timestamp \(timestamp) is refused"
        }
    }

    /// Why ingesters refused metadata, for messages.
    private func metadataFault(_ reason: DiscardReason) -> String {
        switch reason {
        case .perTenantMetadataLimit:
            "metric is new, and the tenant has reached its limit on metrics with metadata "
                + "(\(reason.description(of: limits)))"
        case .perMetricMetadataLimit:
            "metadata is new, and its metric has reached its limit on entries "
                + "(\(reason.description(of: limits)))"
        default: "metadata is refused"
        }
    }

    /// The row that contains the sample with this number.
    func row(ofSample sample: Int) -> Int {
        let (kind, sample) = place(ofSample: sample)
        let ends =
            switch kind {
            case .float: sampleEnds
            case .histogram: histogramEnds
            case .exemplar: exemplarEnds
            case .metadata: preconditionFailure("metadata has no row")
            }
        var low = 0
        var high = rowCount
        while low < high {
            let middle = (low + high) / 2
            if Int(ends[middle]) > sample { high = middle } else { low = middle + 1 }
        }
        return low
    }
}
