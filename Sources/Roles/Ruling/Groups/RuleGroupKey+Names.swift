package import ClusterInterface
package import MetricsModel

extension RuleGroupKey {
    /// The namespace and the name, by which the groups of a tenant are sorted.
    package var names: (ByteString, ByteString) { (ByteString(namespace), ByteString(name)) }
}

extension RuleGroupKey {
    /// Orders keys by tenant, namespace and name.
    static func < (left: RuleGroupKey, right: RuleGroupKey) -> Bool {
        left.tenant == right.tenant ? left.names < right.names : left.tenant < right.tenant
    }
}
