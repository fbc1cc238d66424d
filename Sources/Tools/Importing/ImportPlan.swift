internal import ClusterInterface
internal import MetricsModel

/// Decides which days of a source are read, and for which tenants.
struct ImportPlan {
    /// The days to import, in order of tenant and time.
    private(set) var days: [ImportDay] = []
    /// Events that report the skipped data and the reasons.
    private(set) var events: [ImportEvent] = []

    /// - Parameter now: The current time in milliseconds since the Unix epoch.
    init(_ found: [SourceDay], _ settings: ImportSettings, now: Int64) throws(ImportError) {
        var byTenant: [TenantID: [ImportDay]] = [:]
        for day in found {
            guard let tenant = day.tenant ?? settings.tenant ?? settings.defaultTenant else {
                throw .noTenant
            }
            guard tenant == settings.tenant ?? tenant else { continue }
            let planned = ImportDay(day, of: tenant, settings, now: now)
            if !planned.wanted.isEmpty { byTenant[tenant, default: []].append(planned) }
        }
        for (_, days) in byTenant.sorted(by: { $0.key < $1.key }) {
            add(days.sorted { $0.number < $1.number })
        }
    }

    /// Adds the days of one tenant; `own` must not be empty.
    private mutating func add(_ own: [ImportDay]) {
        let (tenant, limits, allowed) = (own[0].tenant, own[0].limits, own[0].allowed)
        guard !limits.blockWrites else {
            return events.append(.failure("\(ImportError.writesBlocked(tenant))"))
        }
        if limits.relabeling != nil {
            events.append(
                .note(
                    "dropLabels and the relabelling rules of tenant \(tenant) do not apply to an import"
                )
            )
        }
        let expired = own.count { $0.wanted.end <= allowed.start }
        let future = own.count { $0.wanted.start >= allowed.end }
        if expired > 0 { events.append(.expired(tenant, days: expired, before: allowed.start)) }
        if future > 0 { events.append(.future(tenant, days: future, after: allowed.end - 1)) }
        days += own.filter { !$0.taken.isEmpty }
    }
}
