public import ClusterInterface
public import MetricsModel

extension RuleGroupKey {
    /// Namespace and name, which order the groups of a tenant.
    public var names: (ByteString, ByteString) { (ByteString(namespace), ByteString(name)) }
}
