internal import ClusterInterface
internal import MetricsModel

/// Keeps the on-disk copy of the elected HA replicas up to date, by merging the rows that each poll has read.
struct ElectionCopy {
    private let copies: (any StoreCopies)?
    /// The election rows by tenant and HA cluster; nil before the first read.
    private var rows: [TenantID: [ByteString: HAElectionRow]]?

    init(in copies: (any StoreCopies)?) { self.copies = copies }

    mutating func take(_ read: [HAElectionRow], areAll: Bool) {
        guard let copies else { return }
        var (all, isChanged) = (areAll ? [:] : rows ?? [:], areAll)
        for row in read {
            let old = all[row.tenant, default: [:]].updateValue(
                row,
                forKey: ByteString(row.cluster)
            )
            if old?.replica.hasSameBytes(as: row.replica) != true { isChanged = true }
        }
        rows = all
        if isChanged { copies.save(all.values.flatMap(\.values), as: .elections) }
    }

    /// Returns the elections that the previous run saved; empty if this run has already read or restored elections.
    mutating func restore() -> [HAElectionRow] {
        guard rows == nil else { return [] }
        rows = [:]
        return copies?.load([HAElectionRow].self, from: .elections) ?? []
    }
}
