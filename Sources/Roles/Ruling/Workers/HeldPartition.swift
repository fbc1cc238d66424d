internal import CHashing
package import ClusterInterface
internal import MetricsModel

/// A partition of the rule groups that this process evaluates, with its lease.
package struct HeldPartition: Sendable, Hashable {
    /// The number of the partition, from 0 to ``count`` - 1.
    package let number: Int
    /// The lease for evaluating the partition's groups; nil if there is only one process, or if the partition is
    /// borrowed.
    package let lease: Lease?

    /// The number of partitions.
    ///
    /// There are far more partitions than processes, so that each process gets about the same share.
    package static let count = 64

    /// All partitions without leases, as a single process holds them.
    package static let all = Set((0..<count).map { HeldPartition(number: $0, lease: nil) })

    package init(number: Int, lease: Lease?) {
        self.number = number
        self.lease = lease
    }
}

extension RuleGroupKey {
    /// The number of the partition that the group belongs to; the same in every process and version.
    package var partition: Int {
        let bytes = Array([tenant.name, namespace, name].joined(separator: "\0").utf8)
        return Int(engram_xxh3_64(bytes, bytes.count) % UInt64(HeldPartition.count))
    }
}
