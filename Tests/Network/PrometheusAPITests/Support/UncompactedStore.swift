import ClusterInterface
import MetricsModel

@testable import NetworkFixtures

/// The `RetentionStore` of an in-memory store on which no compactor ever runs.
struct UncompactedStore: RetentionStore {
    let store: MemoryStore

    private static let refusal = StoreError.unavailable("only compactors call this")

    func history(of tenant: TenantID) -> RetentionHistory {
        RetentionHistory(entries: [], now: TestNode.now)
    }

    func record(_ policy: RetentionPolicy, of tenant: TenantID) throws -> RetentionHistory {
        throw Self.refusal
    }

    func add(_ applied: AppliedRetention) throws {
        throw Self.refusal
    }

    func appliedRetentions(of tenant: TenantID) throws -> [AppliedRetention] {
        []
    }

    func lastRecovery() async throws -> Int64 { 0 }

    func recoveredDeletions(
        of tenant: TenantID,
        overlapping range: TimeRange,
        after name: String,
        limit: Int
    ) async throws -> [SeriesDeletion] {
        []
    }

    func blocks(
        of tenant: TenantID,
        endingIn range: TimeRange,
        notMarked digests: [Int64],
        limit: Int
    ) throws -> [BlockRecord] {
        throw Self.refusal
    }

    func mark(_ blocks: [BlockID], of tenant: TenantID, with digest: Int64) throws {
        throw Self.refusal
    }

    func marks(of tenant: TenantID, overlapping range: TimeRange) -> [BlockID: Int64] { [:] }

    func usage(
        startingIn range: TimeRange,
        after last: TenantID?,
        limit: Int
    ) async throws -> [StorageUsage] {
        var usage: [StorageUsage] = []
        for tenant in try await store.tenantsWithBlocks(after: last, limit: limit) {
            let blocks = try await store.blocks(of: tenant, overlapping: range).filter {
                range.contains($0.range.start)
            }
            usage.append(
                StorageUsage(
                    tenant: tenant,
                    blockCount: blocks.count,
                    sampleCount: blocks.reduce(0) { $0 + $1.sampleCount },
                    size: blocks.reduce(0) { $0 + $1.size }
                )
            )
        }
        return usage
    }
}
