internal import ClusterInterface
internal import HeadStorage
internal import MetricsModel
internal import Synchronization
internal import WriteAheadLog

/// Removes the segments and records of the write-ahead log that are no longer needed.
final class LogTrimmer: Sendable {
    private let heads: HeadTable
    private let journal: IngesterLog
    private let gate: FlushGate
    private let workers: any WorkerPool
    /// The tenants whose head was removed, each with the last log segment that may still contain its records.
    private let forgotten = Mutex<[TenantID: UInt64]>([:])

    init(heads: HeadTable, journal: IngesterLog, gate: FlushGate, workers: any WorkerPool) {
        self.heads = heads
        self.journal = journal
        self.gate = gate
        self.workers = workers
    }

    /// The tenants without a head whose records may still be in the log.
    var forgottenTenants: [TenantID] { forgotten.withLock { Array($0.keys) } }

    private var log: any SampleLog { journal.log }

    /// Notes that the head of a tenant was removed.
    func noteForgotten(_ tenant: TenantID) {
        forgotten.withLock { $0[tenant] = log.currentSegment }
    }

    /// Deletes the log segments whose samples and exemplars are all stored in blocks.
    ///
    /// Metadata in these segments is first appended to the log again.
    func trim() async {
        // Read the current segment number before listing the heads. A head that is created too late to be listed then
        // has no records in an older segment.
        var needed = log.currentSegment
        let tenants = heads.all
        for tenant in tenants {
            let oldest = tenant.state.withLock { state in
                [state.head.oldestSegmentNeeded, state.exemplars.oldestSegmentNeeded]
                    .compactMap(\.self).min()
            }
            if let oldest { needed = min(needed, oldest) }
        }
        guard log.failureReason == nil else { return }
        var last: LogTicket?
        for tenant in tenants {
            tenant.state.withLock { state in
                guard let oldest = state.metadata.oldestSegmentNeeded, oldest < needed else {
                    return
                }
                let entries = state.metadata.entries(before: needed)
                // Read the segment number before appending, so that the record is in this segment or a later one.
                let segment = log.currentSegment
                guard
                    let ticket = journal.note(
                        LogRecordEncoder.metadata(entries, tenant: tenant.tenant)
                    )
                else { return }
                last = ticket
                state.metadata.moveEntries(before: needed, to: segment)
            }
        }
        if let last {
            // Keep the old segments until the rewritten metadata is durable. If the log has failed, remove nothing.
            guard (try? await journal.wait(for: last)) != nil else { return }
        }
        log.removeSegments(below: needed)
        forgotten.withLock { $0 = $0.filter { $0.value >= needed } }
    }

    /// Makes later replays skip a tenant's obsolete records in segments that other tenants still need; see
    /// ``TenantTrim``.
    ///
    /// When this method returns, all records that were appended before the call are on stable storage, whatever the
    /// log's sync mode is.
    func trim(_ tenant: TenantID) async throws {
        // The gate keeps heads from being removed meanwhile.
        try await gate.exclusively {
            if heads.existing(tenant) == nil { log.rotate() }
            // Read the current segment number before looking up the head. A head that is created after the lookup then
            // has no records in an older segment.
            let current = log.currentSegment
            let trim =
                heads.existing(tenant).map(beginSegment(for:))
                ?? TenantTrim(samples: current, rest: current)
            try await journal.wait(for: log.rotate())
            if let cause = log.failureReason { throw IngesterError.storageFailed(cause) }
            do {
                try await workers.run { [log] in try log.trim(tenant, to: trim) }
            } catch {
                throw IngesterError.storageFailed(String(describing: error))
            }
        }
    }

    /// Starts a new log segment, and writes the tenant's exemplars and metadata to it again.
    ///
    /// - Returns: The oldest segment that a replay needs for the tenant's samples, and the oldest that it needs for the
    ///   tenant's exemplars and metadata.
    private func beginSegment(for tenant: TenantHead) -> TenantTrim {
        tenant.state.withLock { state in
            log.rotate()
            let segment = log.currentSegment
            for record in state.exemplarAndMetadataRecords(of: tenant.tenant) {
                _ = journal.append(record)
            }
            return TenantTrim(
                samples: min(segment, state.head.oldestSegmentNeeded ?? .max),
                rest: segment
            )
        }
    }
}

extension TenantHead.State {
    /// Encodes log records with the tenant's exemplars that are not in a block yet, and with all its metadata.
    func exemplarAndMetadataRecords(of tenant: TenantID) -> [[UInt8]] {
        let pending = exemplars.allPending.map {
            LoggedExemplar(series: $0.labels, exemplar: $0.exemplar)
        }
        let entries = metadata.entries(before: .max)
        var records: [[UInt8]] = []
        if !pending.isEmpty { records.append(LogRecordEncoder.exemplars(pending, tenant: tenant)) }
        if !entries.isEmpty { records.append(LogRecordEncoder.metadata(entries, tenant: tenant)) }
        return records
    }
}

extension TenantTrim {
    /// Whether a record of the tenant must not be replayed.
    func excludes(_ record: LogRecord, in segment: UInt64) -> Bool {
        switch record {
        case .samples, .cutBegun, .cutFinished: segment < samples
        case .exemplars, .metadata: segment < rest
        }
    }
}
