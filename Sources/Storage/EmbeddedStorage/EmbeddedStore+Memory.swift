package import ClusterInterface
package import MetricsModel
import StorageSchema

/// The reads that every query makes, served from memory while the file is unchanged.
extension EmbeddedStore {
    package func blocks(
        of tenant: TenantID,
        overlapping range: TimeRange
    ) async throws -> [BlockRecord] {
        guard !range.isEmpty else { return [] }
        if let known = try catalog.known(tenant, range) { return known }
        return try await catalog.read(tenant, range) { connection, range in
            try self.requireSchema(connection)
            return try Self.liveBlocks(of: tenant, overlapping: range, connection)
        }
    }

    package func latestDeletions(
        of tenant: TenantID,
        overlapping range: TimeRange
    ) async throws -> [SeriesDeletion] {
        try await latestDeletions()[tenant, default: []].filter {
            $0.phase == .done || $0.range.overlaps(range)
        }
    }

    package func tenantsWithDeletions() async throws -> [TenantID] {
        try await latestDeletions().filter { $0.value.contains { $0.phase != .done } }.keys.sorted()
    }

    /// Returns each tenant's unprocessed deletions and its newest processed deletion.
    private func latestDeletions() async throws -> [TenantID: [SeriesDeletion]] {
        try await catalog.latestDeletions { connection in
            try self.requireSchema(connection)
            return try Self.latestDeletions(connection)
        }
    }
}
