package import ClusterInterface
internal import ConfigurationText

/// Parses and formats a tenant's retention settings for the HTTP API.
package enum RetentionText {
    /// Why a proposed value is refused.
    package struct Refusal: Error {
        /// The name of the limit.
        package let name: String
        package let reason: String
    }

    /// Returns the retention policy that a tenant would have with the proposed values.
    ///
    /// - Parameter proposed: Returns the proposed value for a limit name, or nil to keep the current value.
    package static func policy(
        of limits: TenantLimits,
        changing proposed: (String) -> String?
    ) throws(Refusal) -> RetentionPolicy {
        var limits = limits
        for name in ["retention", "retention_rules"] {
            guard let text = proposed(name), let key = LimitKey.named(name) else { continue }
            do throws(ValueRefusal) {
                try key.property.assign(text, &limits)
            } catch {
                throw Refusal(name: name, reason: error.reason)
            }
        }
        return limits.retentionPolicy
    }

    /// Formats a period in milliseconds in the syntax of limits, such as `14d` or `0`.
    package static func text(ofPeriod period: Int64) -> String {
        ConfigurationDuration.format(.milliseconds(period))
    }
}
