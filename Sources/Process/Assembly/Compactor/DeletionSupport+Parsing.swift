package import Compaction
package import MetricsModel
internal import PromQL

extension DeletionSupport {
    /// Creates the deletion support, which parses the selectors of deletion requests as PromQL.
    package static func parsing(
        storeSamples: (@Sendable (TenantID) async throws -> Void)?
    ) -> DeletionSupport {
        DeletionSupport(
            parse: { try Parser.storedMatchers($0) },
            storeSamples: storeSamples
        )
    }
}
