package import ClusterInterface
package import Compaction
package import MetricsModel
internal import PromQL

extension RetentionSupport {
    /// Creates the retention support, which parses the selectors of earlier retention policies as PromQL.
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
