/// The error for a refused memory request.
///
/// It names the limit that was reached and the tenant's current usage.
package struct MemoryShortage: Error, Equatable, Sendable, CustomStringConvertible {
    /// The ``MemoryUse`` whose limit was reached; nil for the limit of the whole process.
    package let use: MemoryUse?
    /// The configuration key that sets the limit.
    package let key: String
    /// The limit, in bytes like all sizes in this type.
    package let limit: Int
    /// The memory that all tenants together would have held if the request had been granted.
    ///
    /// If the cause is the resident memory of the process, this is the measured resident size instead.
    package let needed: Int
    package let refusal: TenantShares.Refusal
    /// The memory that the tenant holds for each use.
    package let sizes: [MemoryUse: Int]
    /// Whether the request might succeed once the tenant's other requests have released their memory.
    package var mayFitAlone = false

    /// The tenant's share of the limit if it was refused for exceeding that share; otherwise the whole limit.
    package var share: Int { if case .share(let share) = refusal { share } else { limit } }

    /// Describes the tenant's memory usage, largest use first, without naming other tenants.
    package var holdings: String {
        let largest = sizes.filter { $0.value > 0 }.sorted {
            ($0.value, $0.key.rawValue) > ($1.value, $1.key.rawValue)
        }
        guard !largest.isEmpty else { return "this tenant holds no memory" }
        return "this tenant holds "
            + largest.map { "\($0.value) bytes for \($0.key.text)" }.joined(separator: ", ")
    }

    /// The part of the error message that follows the limit's name.
    ///
    /// It says whether this tenant or other tenants caused the shortage, and how much memory this tenant holds.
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
