package import ClusterInterface
internal import ConfigurationText

/// The retention of a tenant as the routes about it read and write it.
package enum RetentionText {
    /// Why a proposed value is refused.
    package struct Refusal: Error {
        /// The name of the limit.
        package let name: String
        package let reason: String
    }

    /// The policy that a tenant would have with other values.
    ///
    /// - Parameter proposed: The value for the name of a limit; nil keeps the current one.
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

    /// Milliseconds as limits are written: `14d`, `0`.
    package static func text(ofPeriod period: Int64) -> String {
        ConfigurationDuration.format(.milliseconds(period))
    }
}
