/// The tenants whose flushes fail on a member, and how far that member has flushed all other tenants.
///
/// One such tenant keeps ``RingMember/unstoredAge`` growing. This record lets the other tenants' queries recover from a
/// lost log or a dead member without waiting for that tenant.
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
    /// The tenants of which these members may hold unflushed samples that arrived at least `age` milliseconds ago; nil
    /// if the samples may belong to any tenant.
    func tenantsWithUnstoredSamples(olderThan age: Int64) -> Set<String>? {
        var tenants: Set<String> = []
        for member in self where member.unstoredAge ?? .max >= age {
            guard let stalled = member.stalled, stalled.othersUnstoredAge < age else { return nil }
            tenants.formUnion(stalled.tenants)
        }
        return tenants
    }
}
