/// Why a tenant may not have more memory, with what it holds.
package struct MemoryShortage: Error, Equatable, Sendable, CustomStringConvertible {
    /// The use whose limit is reached; nil if it is that of the whole process.
    package let use: MemoryUse?
    /// The key that sets the limit.
    package let key: String
    /// The limit, in bytes like all sizes in this type.
    package let limit: Int
    /// The memory that all tenants together would have held.
    package let needed: Int
    package let refusal: TenantShares.Refusal
    /// The memory that the tenant holds for each use.
    package let sizes: [MemoryUse: Int]
    /// Whether other requests of the tenant hold so much that this one might succeed after them.
    package var mayFitAlone = false

    /// The tenant's share; the whole limit if the share is not the reason.
    package var share: Int { if case .share(let share) = refusal { share } else { limit } }

    /// Says what the tenant holds, the largest use first; it names no other tenant.
    package var holdings: String {
        let largest = sizes.filter { $0.value > 0 }.sorted {
            ($0.value, $0.key.rawValue) > ($1.value, $1.key.rawValue)
        }
        guard !largest.isEmpty else { return "this tenant holds no memory" }
        return "this tenant holds "
            + largest.map { "\($0.value) bytes for \($0.key.text)" }.joined(separator: ", ")
    }

    /// Says whose fault the shortage is, and what the tenant holds; it follows the name of the limit.
    package var note: String {
        switch refusal {
        case .share(let share):
            ", and this tenant needs more than its share of \(share) bytes (\(holdings))"
        case .limit: " (\(holdings))"
        case .crowded: ", and other tenants have yet to give some back (\(holdings))"
        }
    }

    package var description: String {
        let what = use.map { "\(limit) bytes for \($0.text) are" } ?? "memory of the process is"
        return "the \(what) used up (\(key))" + note
    }
}
