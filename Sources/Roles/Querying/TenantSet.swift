public import MetricsModel

/// What one query may read: the series of a tenant, or of several in a federated query.
public struct TenantSet: Sendable, Equatable {
    /// Sorted, without duplicates, never empty.
    public let tenants: [TenantID]
    /// The matchers that a series must satisfy to be read; empty if the query may read all series.
    public let visible: [LabelMatcher]
    /// For the query of a rule with `source_tenants`, the tenant that owns the rule; nil for any other query.
    package internal(set) var ruleTenant: TenantID?
    /// Whether the tenants were selected by a pattern; results then have the tenant label even if only one tenant
    /// matches.
    package var isFromPattern = false

    /// The label that holds the tenant of a series in answers for several tenants.
    public static let label = "__tenant_id__"
    /// The name under which a series' own `__tenant_id__` label is shown.
    static let originalLabel = "original___tenant_id__"
    /// The maximum number of tenants of one query; each of them is read separately.
    public static let maximumCount = 64

    public init(_ tenant: TenantID) {
        tenants = [tenant]
        visible = []
    }

    /// Creates a set of 1 to ``maximumCount`` distinct tenants.
    public init(
        _ tenants: [TenantID],
        visible: [LabelMatcher] = []
    ) throws(TenantError) {
        let distinct = Set(tenants)
        guard !distinct.isEmpty else { throw .empty }
        guard distinct.count <= Self.maximumCount else {
            throw .tooMany(distinct.count, limit: Self.maximumCount)
        }
        self.tenants = distinct.sorted()
        self.visible = visible
    }

    /// Creates the set of a rule's source tenants; results have the tenant label even if there is only one.
    init(labelling tenants: [TenantID], forRuleOf tenant: TenantID) throws(TenantError) {
        try self.init(tenants)
        ruleTenant = tenant
    }

    /// Parses `a|b|c`, the form in the header `X-Scope-OrgID`.
    public init(parsing text: String) throws(TenantError) {
        var names: [TenantID] = []
        for part in text.split(separator: "|", omittingEmptySubsequences: false) {
            names.append(try TenantID(String(part)))
        }
        try self.init(names)
    }

    public var isFederated: Bool { tenants.count > 1 || ruleTenant != nil || isFromPattern }

    /// The tenants that own the query.
    ///
    /// A user who has access to all of these tenants may see the query's text and cancel the query.
    package var owners: [TenantID] { ruleTenant.map { [$0] } ?? tenants }

    /// Splits a selector into the tenants that it selects and the matchers to apply to these tenants' series.
    ///
    /// In a federated query, the matchers on ``label`` select the tenants. Every read of series goes through this
    /// method, so that the matchers in ``visible`` are always added.
    func pruned(
        _ matchers: [LabelMatcher]
    ) -> (tenants: [TenantID], matchers: [LabelMatcher]) {
        guard isFederated else { return (tenants, matchers + visible) }
        let onTenant = matchers.filter { $0.name == Self.label }
        return (
            tenants.filter { tenant in onTenant.allSatisfy { $0.matches(tenant.name) } },
            matchers.filter { $0.name != Self.label }.map(Self.onOriginal) + visible
        )
    }

    /// The labels of one tenant's series in a federated answer.
    static func labels(_ labels: Labels, of tenant: TenantID) -> Labels {
        var builder = LabelsBuilder(labels)
        if let own = labels.value(of: label) { builder.set(originalLabel, own) }
        builder.set(label, tenant.name)
        return builder.build()
    }

    /// Translates a label name from a federated answer back to the name under which the label is stored.
    static func storedName(_ name: String) -> String { name == originalLabel ? label : name }

    /// Translates a matcher on ``originalLabel`` into a matcher on ``label``, the name under which that label is
    /// stored.
    private static func onOriginal(_ matcher: LabelMatcher) -> LabelMatcher {
        guard matcher.name == originalLabel else { return matcher }
        // The pattern has been compiled before, so this does not fail.
        return (try? LabelMatcher(name: label, operation: matcher.operation, value: matcher.value))
            ?? matcher
    }
}
