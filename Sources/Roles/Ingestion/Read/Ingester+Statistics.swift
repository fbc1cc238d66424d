public import ClusterInterface
internal import HeadStorage
public import MetricsModel

extension Ingester {
    /// The number of series that are checked each time the lock is held, which takes about a millisecond.
    private static let numbersPerSlice = 1 << 16

    public func statistics(of tenant: TenantID?) async throws -> [TenantStatistics] {
        guard let tenant else {
            let life = life
            guard life.takesReads else { throw IngesterError.notAcceptingReads(state: life.name) }
            return try heads.unordered.map { try statistics(of: $0) }
        }
        return try readable(tenant).map { [try statistics(of: $0)] } ?? []
    }

    private func statistics(of tenant: TenantHead) throws -> TenantStatistics {
        let now = now()
        var (result, numbers) = tenant.state.withReadLock { state in
            let result = TenantStatistics(
                tenant: tenant.tenant,
                seriesCount: state.head.seriesCount,
                sampleRate: state.recent.rate(at: now),
                ingesterCount: 1
            )
            return (result, state.head.seriesNumbers)
        }
        while !numbers.isEmpty {
            try Task.checkCancellation()
            let slice = numbers.prefix(Self.numbersPerSlice)
            result.activeSeriesCount += tenant.state.withReadLock {
                $0.head.activeCount(since: now - TenantStatistics.activeTime, in: slice)
            }
            numbers = numbers.dropFirst(slice.count)
        }
        return result
    }

    /// The tenants whose last write arrived at or after a time, in milliseconds since the Unix epoch.
    package func tenants(writtenSince time: Int64) -> [TenantID] {
        heads.unordered.compactMap { head in
            let writtenAt = head.state.withReadLock { $0.recent.writtenAt }
            return writtenAt >= time ? head.tenant : nil
        }
    }

    /// The timestamp of the newest sample of each tenant in memory, in milliseconds since the Unix epoch.
    public var newestTimes: [(tenant: TenantID, time: Int64)] {
        heads.unordered.compactMap { head in
            let newest = head.state.withReadLock { $0.recent.newest }
            return newest > .min ? (head.tenant, newest) : nil
        }
    }

    /// The result of ``newestSent(by:)`` for each tenant that has one.
    package var newestSentTimes: [(tenant: TenantID, time: Int64)] {
        heads.unordered.compactMap { head in
            head.state.withReadLock { $0.recent.newestSent }.map { (head.tenant, $0) }
        }
    }
}
