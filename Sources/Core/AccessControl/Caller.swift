package import MetricsModel

/// The client behind a request, and what it may do.
package struct Caller: Sendable, Equatable {
    /// The tenants whose data a caller may use.
    package enum Tenants: Sendable, Equatable {
        case all
        /// The listed tenants; never empty.
        case only([TenantID])

        /// The name that means ``all`` in a list of tenant names.
        static let allName = "*"

        /// The same tenants without duplicates.
        ///
        /// Duplicates occur if an identity provider shortens two group names to the same name.
        fileprivate var distinct: Tenants {
            guard case .only(let tenants) = self else { return self }
            var seen: Set<TenantID> = []
            return .only(tenants.filter { seen.insert($0).inserted })
        }
    }

    /// Names the caller in logs; not a secret.
    package var name: String
    package var tenants: Tenants
    package var scopes: Set<Scope>
    /// The matchers that restrict the caller's reads; only series that match all of them are returned.
    package var visible: [LabelMatcher]

    package init(
        name: String,
        tenants: Tenants,
        scopes: Set<Scope>,
        visible: [LabelMatcher] = []
    ) {
        self.name = name
        self.tenants = tenants.distinct
        self.scopes = scopes
        self.visible = visible
    }

    /// The caller's tenants; nil if the caller may use all tenants.
    package var listedTenants: [TenantID]? {
        if case .only(let own) = tenants { own } else { nil }
    }

    package func require(_ scope: Scope) throws(AccessRefusal) {
        guard scopes.contains(scope) else { throw .missingScope(scope) }
    }

    /// Determines the tenants of a request, and checks that the caller may use them.
    ///
    /// - Parameters:
    ///   - named: The tenants that the request names. If there are none, the request is for all of the caller's
    ///     ``listedTenants``; a caller that may use any tenant is then refused.
    ///   - isSingle: Whether to refuse a request that names no tenant if the caller has several tenants.
    package func tenants(
        named: [TenantID],
        isSingle: Bool
    ) throws(AccessRefusal) -> [TenantID] {
        switch tenants {
        case .all:
            guard !named.isEmpty else { throw .unnamedTenant }
            return named
        case .only(let own):
            for tenant in named where !own.contains(tenant) { throw .foreignTenant(tenant) }
            guard named.isEmpty else { return named }
            guard own.count == 1 || !isSingle else { throw .unnamedTenant }
            return own
        }
    }
}
