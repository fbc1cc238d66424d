package import ClusterInterface
package import Compaction
package import MetricsModel
internal import PromQL

extension RetentionSupport {
    /// Creates the compactor's dependencies for retention, with the PromQL parser for the selectors of stored policies.
    package static func parsing(
        store: any RetentionStore,
        onEvent: @escaping @Sendable (TenantID, RetentionEvent) -> Void
    ) -> RetentionSupport {
        RetentionSupport(
            store: store,
            parse: { try Parser.storedMatchers($0) },
            onEvent: onEvent
        )
    }
}
