/// The tenants whose flushes fail on a member, and how far that member has flushed all other tenants.
///
/// If a member dies or loses its log, queries count it as missing until the remaining members have flushed their copies
/// of its samples. ``RingMember/unstoredAge`` shows that progress, but it keeps growing while the flushes of even one
/// tenant fail. With this record, the queries of all other tenants need not wait for the failing flushes.
package struct StalledFlushes: Sendable, Equatable {
    /// The names of the tenants, sorted; there are between 1 and ``maximumTenants``.
    package var tenants: [String]
    /// The ``RingMember/unstoredAge`` of the samples of all other tenants, in milliseconds.
    package var othersUnstoredAge: Int64

    /// The maximum number of tenants that a member names, which bounds the size of its heartbeats.
    ///
    /// Further tenants with failing flushes count towards ``othersUnstoredAge``.
    package static let maximumTenants = 32

    package init(tenants: [String], othersUnstoredAge: Int64) {
        self.tenants = tenants
        self.othersUnstoredAge = othersUnstoredAge
    }
}

extension [RingMember] {
    /// A sentence for operators that names the tenants whose flushes fail on these members; nil if there are none.
    package var stalledTenantsNote: String? {
        let tenants = Set(flatMap { $0.stalled?.tenants ?? [] }).sorted()
        guard !tenants.isEmpty else { return nil }
        return "Flushes fail for \(tenants.count == 1 ? "the tenant" : "the tenants") "
            + "\(tenants.joined(separator: ", ")), so the queries of other tenants may recover earlier."
    }

    /// Returns the tenants that may have unflushed samples on these members; nil if any tenant may have some.
    ///
    /// Only samples that arrived at least `age` milliseconds ago count.
    func tenantsWithUnstoredSamples(olderThan age: Int64) -> Set<String>? {
        var tenants: Set<String> = []
        for member in self where member.unstoredAge ?? .max >= age {
            guard let stalled = member.stalled, stalled.othersUnstoredAge < age else { return nil }
            tenants.formUnion(stalled.tenants)
        }
        return tenants
    }
}
