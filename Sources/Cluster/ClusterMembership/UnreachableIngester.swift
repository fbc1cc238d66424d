public import ClusterInterface
public import MetricsModel

/// The client of a member that cannot be reached; every call fails with the reason.
public struct UnreachableIngester: IngesterClient {
    private let reason: String

    public init(reason: String) { self.reason = reason }

    public var unreachableCause: String? { reason }

    private var error: IngesterError { .notAcceptingReads(state: "unreachable: \(reason)") }

    public func write(_ batch: WriteBatch) async throws -> WriteAnswer {
        throw IngesterError.notAcceptingWrites(state: "unreachable: \(reason)")
    }

    public func select(_ request: SelectRequest) async throws -> [SelectedSeries] { throw error }

    public func series(_ request: SelectRequest) async throws -> [Labels] { throw error }

    public func labelNames(_ request: SelectRequest) async throws -> [String] { throw error }

    public func labelValues(_ name: String, _ request: SelectRequest) async throws -> [String] {
        throw error
    }

    public func storeSamples(of tenant: TenantID) async throws { throw error }

    public func wholeSince(_ tenant: TenantID, departure: Int64) async throws -> Int64 {
        throw error
    }

    public func changes(of tenant: TenantID, in range: TimeRange) async throws -> [SampleChange] {
        throw error
    }

    public func statistics(of tenant: TenantID?) async throws -> [TenantStatistics] { throw error }

    public func exemplars(_ request: SelectRequest) async throws -> [SelectedExemplars] {
        throw error
    }

    public func metadata(_ request: MetadataRequest) async throws -> [SeenMetadata] { throw error }
}
