internal import ClusterInterface
internal import HeadStorage
internal import MetricsModel
internal import WriteAheadLog

/// Removes series, exemplars and metadata from memory, and logs each removal so that a replay repeats it.
extension Ingester {
    /// Removes series that have no samples in memory, and frees their memory.
    ///
    /// A series that gets another sample is created again; the distributor is asked for its labels.
    ///
    /// - Parameter isMeant: Whether to remove a series; called with the head's lock held.
    func removeEmptySeries(
        of tenant: TenantHead,
        where isMeant: (SeriesReference, borrowing Head) -> Bool = { _, _ in true }
    ) async {
        await flusher.gate.exclusively {
            var numbers = tenant.state.withLock { state in
                state.isRemovingSeries = true
                return state.head.seriesNumbers
            }
            var isFirst = true
            while !numbers.isEmpty {
                let slice = numbers.prefix(Flusher.seriesPerSlice)
                numbers = numbers.dropFirst(slice.count)
                tenant.state.withLock { state in
                    let series = state.head.emptySeries(in: slice)
                        .filter { isMeant($0, state.head) }.map { state.head.fingerprint(of: $0) }
                    guard !series.isEmpty else { return }
                    // Start a new log segment, so that the current segment does not refer to the removed series. The
                    // log might never rotate by itself, because a large segment is not rotated if it consists mostly of
                    // series definitions.
                    //
                    // One rotation is enough, because later slices cannot remove a series that was written to the new
                    // segment. Such a series has samples in memory, and only empty series are removed. No flush can
                    // empty the series meanwhile, because this code holds `flusher.gate`.
                    if isFirst { log.rotate() }
                    isFirst = false
                    remove(LoggedRemoval(series: series), of: tenant.tenant, from: &state)
                }
                await Task.yield()
            }
            await freeMemory(of: tenant)
        }
    }

    private func freeMemory(of tenant: TenantHead) async {
        // With `idleSince: .min`, no series is removed. The call only rebuilds the label index if most of it is unused.
        tenant.state.withLock { $0.head.startRemovingSeries(idleSince: .min) }
        while tenant.state.withLock({ $0.head.continueFinishing(limit: Flusher.seriesPerSlice) }) {
            await Task.yield()
        }
        tenant.state.withLock { state in
            state.head.compactSeries()
            state.isRemovingSeries = false
            metrics.setSeries(state.head.seriesCount, of: tenant.tenant)
        }
    }

    /// Applies a removal and appends it to the log; no flush may run meanwhile.
    func remove(
        _ removal: LoggedRemoval,
        of tenant: TenantID,
        from state: inout TenantHead.State
    ) {
        state.apply(removal)
        // Skip the record if the log has failed: a failed log accepts nothing, and is deleted before the next write.
        guard log.failureReason == nil, !state.isForgotten else { return }
        _ = journal.append(LogRecordEncoder.removal(removal, tenant: tenant))
    }
}

extension TenantHead.State {
    fileprivate mutating func apply(_ removal: LoggedRemoval) {
        for series in removal.series { head.removeIfEmpty(series) }
        exemplars.remove(
            Dictionary(grouping: removal.exemplars, by: \.series).mapValues { $0.map(\.range) }
        )
        for metric in removal.metadata { metadata.remove(metric) }
    }

    /// Replays a removal and frees the memory at once, so that the replay needs no more memory than the original run.
    mutating func replay(_ removal: LoggedRemoval) {
        apply(removal)
        guard !removal.series.isEmpty else { return }
        head.startRemovingSeries(idleSince: .min)
        while head.continueFinishing(limit: .max) {}
        var moved: [SeriesReference: SeriesReference] = [:]
        head.compactSeries { moved[$0] = $1 }
        replayed.follow(moved)
    }
}
