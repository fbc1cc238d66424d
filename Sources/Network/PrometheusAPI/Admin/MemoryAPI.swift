internal import HTTPTypes
internal import Hummingbird
internal import JSONCoding
internal import MetricsModel
internal import Scheduling

/// Reports how the memory of a process is used.
struct MemoryAPI: Sendable {
    let ledger: MemoryLedger

    var routes: [Route] {
        [
            Route(
                [.get],
                ["/api/v1/tenants/memory"],
                for: .operators,
                "Lists the tenants that hold memory in this process, the largest first.",
                answers: [
                    200:
                        "`data` lists each `tenant` with its `bytes` in memory; `uses` breaks the bytes down by purpose"
                ]
            ) { _, _ in .json(.success(.array(tenants))) }
        ]
    }

    private var tenants: [JSON] {
        // Connections belong to no tenant.
        let held = ledger.sizes.mapValues { $0.filter { $0.key != .connections && $0.value > 0 } }
        let all = held.filter { !$0.value.isEmpty }.map { tenant, sizes in
            (
                tenant: tenant, sizes: sizes,
                total: sizes.reduce(0) { $0 + ($1.key == .spool ? 0 : $1.value) }
            )
        }
        return all.sorted { ($1.total, $0.tenant) < ($0.total, $1.tenant) }.map { one in
            let uses = MemoryUse.allCases.compactMap { use in one.sizes[use].map { (use.name, $0) }
            }
            return [
                "tenant": one.tenant.name, "bytes": one.total,
                "uses": JSON(members: uses.map { ($0, $1) }),
            ]
        }
    }
}
