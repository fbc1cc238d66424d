internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Querying
internal import Synchronization

/// Limits a tenant's unprocessed deletion requests, because queries, ingesters and compactors keep all of them in
/// memory.
final class DeletionBacklog: Sendable {
    /// The maximum total size in bytes of a tenant's unprocessed deletion requests; see ``SeriesDeletion/size``.
    static let maximumSize = 4 << 20
    /// The maximum memory in bytes for the regular expressions of a tenant's unprocessed requests.
    static let maximumPatternSize = 64 << 20

    private let store: any DeletionStore
    private let querier: Querier
    /// The requests that this process is about to store.
    private let arriving = Mutex<[TenantID: [SeriesDeletion]]>([:])

    init(_ store: any DeletionStore, _ querier: Querier) {
        (self.store, self.querier) = (store, querier)
    }

    /// Calls `order` to store a deletion request with these selectors, unless the request would exceed the tenant's
    /// limits.
    func admit(
        _ selectors: [String],
        of tenant: TenantID,
        _ order: () async throws -> SeriesDeletion
    ) async throws -> SeriesDeletion {
        let new = SeriesDeletion(tenant: tenant, number: 0, selectors: selectors, range: .all)
        let unstored = arriving.withLock { arriving in
            arriving[tenant, default: []].append(new)
            return arriving[tenant] ?? []
        }
        defer {
            arriving.withLock { arriving in
                if let index = arriving[tenant]?.firstIndex(of: new) {
                    arriving[tenant]?.remove(at: index)
                }
                if arriving[tenant]?.isEmpty == true { arriving[tenant] = nil }
            }
        }
        let all = try await store.deletionsInForce(of: tenant, overlapping: .all) + unstored
        // Always admit the new request if it is the only one. A single request has its own size limits, and a refusal
        // would be permanent, because no other request can finish and free up room.
        if all.count > 1 { try await checkSize(of: all, tenant) }
        return try await order()
    }

    private func checkSize(of requests: [SeriesDeletion], _ tenant: TenantID) async throws {
        guard requests.reduce(0, { $0 + $1.size }) <= Self.maximumSize else {
            throw Self.refusal("selectors", limit: Self.maximumSize)
        }
        let patterns = requests.flatMap(\.selectors).filter { $0.utf8.contains(UInt8(ascii: "~")) }
        guard !patterns.isEmpty else { return }
        try await querier.compute(for: tenant) { check in
            var size = 0
            for text in patterns {
                try check()
                size = try Parser.storedMatchers(text).reduce(size) { $0 + $1.memorySize }
                guard size <= Self.maximumPatternSize else {
                    throw Self.refusal("regular expressions", limit: Self.maximumPatternSize)
                }
            }
        }
    }

    private static func refusal(_ subject: String, limit: Int) -> APIError {
        APIError(
            .tooManyRequests,
            "nothing was deleted, because the \(subject) of the tenant's unprocessed deletion requests would need "
                + "more than \(limit >> 20) MiB; try again when the earlier requests are in the phase done"
        )
    }
}
