internal import ClusterInterface
internal import MetricsModel

/// Keeps the copy of the elected HA replicas up to date; most polls read only some of them.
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

    /// Returns the elections of the last run, once, if this run has read none.
    mutating func restore() -> [HAElectionRow] {
        guard rows == nil else { return [] }
        rows = [:]
        return copies?.load([HAElectionRow].self, from: .elections) ?? []
    }
}
