package import ClusterInterface
internal import HeadStorage
public import MetricsModel
internal import Synchronization
internal import WriteAheadLog

/// Removes deleted series, exemplars and metadata from memory.
///
/// Deleted samples are flushed like all other samples, and are then removed from the blocks.
extension Ingester {
    /// Sets the store from which deletion requests are read.
    ///
    /// Without such a store, deleted series, exemplars and metadata stay in memory until they expire.
    ///
    /// - Parameter parse: Returns the matchers of a PromQL selector.
    package func readDeletions(
        from store: any DeletionStore,
        parse: @escaping @Sendable (String) throws -> [LabelMatcher]
    ) {
        flusher.publisher.deletionSource.withLock {
            $0 = DeletionSource(store: store, parse: parse)
        }
    }

    var deletionSource: DeletionSource? { flusher.publisher.deletionSource.withLock { $0 } }

    public func storeSamples(of tenant: TenantID) async throws {
        // Refuse during the replay: samples that are still only in the log would be missed by the flush.
        let life = life
        guard life.takesReads else { throw IngesterError.notAcceptingReads(state: life.name) }
        if let head = heads.existing(tenant) {
            let rules = try await deletionSource?.pending(of: tenant)
            let report = await flusher.flush([head], isUrgent: true) { _, _ in
                // Start a new log segment while the head is locked. Then this flush stores every sample that the tenant
                // has in the older segments.
                log.rotate()
                return .max
            }
            if let failure = report.failures.first {
                throw IngesterError.storageFailed(failure.cause)
            }
            if let rules { await removeDeleted(from: head, rules) }
        }
        // Trim the log, because otherwise a replay could store the samples of this and earlier flushes again.
        try await flusher.trimmer.trim(tenant)
    }

    /// The maximum number of exemplar removals, and of metadata removals, in one log record.
    private static let removalsPerRecord = 16_384

    /// Removes deleted series, exemplars and metadata from memory.
    ///
    /// A series is removed if it has no samples in memory and a deletion covers its newest sample. The metadata of a
    /// metric is removed only if the metric has no series left.
    func removeDeleted(from tenant: TenantHead, _ rules: DeletionRules) async {
        guard rules.concern(.memory) else { return }
        var deleted: [Fingerprint: [TimeRange]]
        var renumberings: UInt64
        // Scan again if the series were renumbered meanwhile, because some may have moved into the part already scanned.
        repeat {
            renumberings = tenant.state.withReadLock { $0.head.renumberingCount }
            deleted = await deletedRanges(of: tenant, rules)
        } while tenant.state.withReadLock({ $0.head.renumberingCount }) != renumberings
        var metrics: Set<ByteString> = []
        await removeEmptySeries(of: tenant) { series, head in
            let (ranges, newest) = (
                deleted[head.fingerprint(of: series)], head.newestTime(of: series)
            )
            guard ranges?.contains(where: { $0.contains(newest) }) == true else { return false }
            metrics.insert(ByteString(head.key(of: series).name))
            return true
        }
        let exemplars = tenant.state.withReadLock { $0.exemplars.allSeries }.flatMap { series in
            rules.hidden(of: series.labels, in: .memory).map {
                LoggedRemoval.Exemplars(series: series.fingerprint, range: $0)
            }
        }
        let metadata = deletedMetadata(of: tenant, rules, removed: metrics)
        await flusher.gate.exclusively {
            let size = Self.removalsPerRecord
            for start in stride(from: 0, to: max(exemplars.count, metadata.count), by: size) {
                let removal = LoggedRemoval(
                    exemplars: Array(exemplars.dropFirst(start).prefix(size)),
                    metadata: Array(metadata.dropFirst(start).prefix(size))
                )
                tenant.state.withLock { remove(removal, of: tenant.tenant, from: &$0) }
            }
        }
    }

    /// The deleted time ranges of each series that has no samples in memory.
    ///
    /// Selectors may be slow, so they are matched without holding the head's lock.
    private func deletedRanges(
        of tenant: TenantHead,
        _ rules: DeletionRules
    ) async -> [Fingerprint: [TimeRange]] {
        let isCostly = rules.selectors(in: .memory).joined().contains(where: \.isCostly)
        var deleted: [Fingerprint: [TimeRange]] = [:]
        var numbers = tenant.state.withReadLock { $0.head.seriesNumbers }
        while !numbers.isEmpty {
            let slice = numbers.prefix(isCostly ? 1 : Flusher.seriesPerSlice)
            numbers = numbers.dropFirst(slice.count)
            let series = tenant.state.withReadLock { state in
                state.head.emptySeries(in: slice).map {
                    (state.head.fingerprint(of: $0), state.head.key(of: $0))
                }
            }
            for (fingerprint, labels) in series {
                let ranges = rules.hidden(of: labels, in: .memory)
                if !ranges.isEmpty { deleted[fingerprint] = ranges }
            }
            await Task.yield()
        }
        return deleted
    }

    /// The names of the metric families that a deletion affects and that have no series left in the head.
    ///
    /// A metric's metadata is often on different ingesters than its series. So a family also counts as affected if a
    /// deletion's selector matches a series that has only the metric name and no other labels.
    ///
    /// - Parameter removed: The metrics of the series that were removed.
    private func deletedMetadata(
        of tenant: TenantHead,
        _ rules: DeletionRules,
        removed: Set<ByteString>
    ) -> [String] {
        tenant.state.withReadLock { $0.metadata.select() }.filter { entry in
            let names = MetricMetadata.seriesSuffixes.map { entry.metadata.name + $0 }
            let isConcerned = names.contains {
                removed.contains(ByteString($0))
                    || rules.deletes([Labels.metricName: $0], at: entry.lastSeen)
            }
            return isConcerned
                && !tenant.state.withReadLock { state in
                    names.contains { state.head.hasSeries(ofMetric: $0) }
                }
        }.map(\.metadata.name)
    }
}

extension DeletionRules {
    /// Whether a pending deletion request covers the series with these labels at `time`.
    fileprivate func deletes(_ labels: Labels, at time: Int64) -> Bool {
        hidden(of: labels, in: .memory).contains { $0.contains(time) }
    }
}
