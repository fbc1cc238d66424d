internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Scheduling

/// Computes the parts of queries that other queriers send.
struct PartTaker: QuerierClient {
    let gate: ReadGate
    let admission: AdmissionStage
    let fetch: FetchStage

    var unreachableCause: String? { nil }

    func compute(_ bytes: [UInt8], for tenant: TenantID) async throws -> [UInt8] {
        let part = try QueryPart(decoding: bytes)
        return try await gate.run(QuerySubject(part)) { read in
            if part.isSlow { read.scheduled.slowDown() }
            let plan = try admission.plan(part.request, read)
            let query = PlannedQuery(request: part.request, plan: plan, read: read, start: .now)
            try checkRetention(of: part)
            let result = try await fetch.compute(query, part.shards)
            read.willRead(result.fetched.sampleCount)
            try checkRetention(of: part)
            return result.encoded()
        }.value
    }

    /// Checks that the calling querier has the same retention policies as this querier.
    ///
    /// Changes of retention reach the queriers at different times. Without the check, the caller could cache a result
    /// that was computed under a different policy.
    private func checkRetention(of part: QueryPart) throws {
        guard part.retention != gate.settings.retention.digest(of: part.request.tenants) else {
            return
        }
        throw QueryError.unavailable("this querier has another retention for the tenant")
    }
}

extension Retention {
    /// A digest of the retention policies of the tenants.
    func digest(of tenants: TenantSet) -> Int64 {
        tenants.tenants.reduce(0) { $0 &* 31 &+ (policy($1) ?? .forever).digest }
    }
}
