package import Compaction
package import MetricsModel
internal import PromQL

extension DeletionSupport {
    /// Creates the compactor's dependencies for deletions, with the PromQL parser for the selectors of deletion
    /// requests.
    package static func parsing(
        storeSamples: (@Sendable (TenantID) async throws -> Void)?
    ) -> DeletionSupport {
        DeletionSupport(
            parse: { try Parser.storedMatchers($0) },
            storeSamples: storeSamples
        )
    }
}
