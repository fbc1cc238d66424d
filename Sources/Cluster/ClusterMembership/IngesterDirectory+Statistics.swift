package import ClusterInterface
package import MetricsModel

extension IngesterDirectory {
    /// Asks every ingester for statistics of its memory, and adds them up.
    ///
    /// - Parameter tenant: The only tenant to report on; nil for all tenants.
    package func statistics(of tenant: TenantID?) async -> ClusterStatistics {
        let readers = readers()
        var missing = readers.missing.map(\.instance)
        var totals: [TenantID: TenantStatistics] = [:]
        await withTaskGroup(of: (String, [TenantStatistics]?).self) { group in
            for member in readers.members {
                group.addTask {
                    let found = try? await member.client.statistics(of: tenant)
                    return (member.instance, found)
                }
            }
            for await (instance, found) in group {
                guard let found else {
                    missing.append(instance)
                    continue
                }
                for one in found {
                    totals[one.tenant, default: TenantStatistics(tenant: one.tenant)].add(one)
                }
            }
        }
        let tenants = totals.values.sorted { one, other in
            one.seriesCount != other.seriesCount
                ? one.seriesCount > other.seriesCount : one.tenant < other.tenant
        }
        var result = ClusterStatistics(tenants: tenants, missing: missing.sorted())
        let silent = readers.members.filter { missing.contains($0.instance) }.map(\.domain)
        result.hasAllTenants =
            Set(silent + readers.missing.map(\.domain)).count <= readers.tolerated
        return result
    }
}
