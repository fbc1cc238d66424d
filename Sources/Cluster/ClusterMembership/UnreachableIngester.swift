package import ClusterInterface

/// The client of a member that cannot be reached; every call fails with the reason.
package struct UnreachableIngester: ForwardingIngesterClient {
    private let reason: String

    package init(reason: String) { self.reason = reason }

    package var unreachableCause: String? { reason }

    package func forward<Answer: Sendable>(
        _ kind: IngesterCallKind,
        _ call: @escaping @Sendable (any IngesterClient) async throws -> Answer
    ) async throws -> Answer {
        let state = "unreachable: \(reason)"
        if case .write = kind { throw IngesterError.notAcceptingWrites(state: state) }
        throw IngesterError.notAcceptingReads(state: state)
    }
}
