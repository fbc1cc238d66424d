internal import ClusterInterface
package import MetricsModel

/// A distributor or querier that has recently reported itself as running.
package struct KnownProcess: Sendable, Hashable {
    package enum Role: String, Sendable, CaseIterable {
        case distributor
        case querier

        /// The name prefix of the leases by which processes of this role show that they are running.
        package var leasePrefix: String { KnownProcess.leasePrefix + rawValue + "/" }
    }

    /// The tenant under which process leases are stored; they belong to no tenant, but every lease needs one.
    package static let leaseTenant = TenantID.anonymous
    static let leasePrefix = "processes/"

    package var role: Role
    /// The `HOST:PORT` of the process's HTTP server.
    ///
    /// If the process runs an earlier version of Engram, the host may be a wildcard address.
    package var address: String
    /// `http` or `https`; nil for a process of an earlier version.
    package var scheme: String?

    package init(_ role: Role, address: String, scheme: String?) {
        self.role = role
        self.address = address
        self.scheme = scheme
    }
}

extension SQLStore {
    /// Returns the running distributors and queriers, sorted by role and address.
    ///
    /// Each process holds a lease whose holder name is the process's URL. Processes of earlier Engram versions hold no
    /// such lease. A distributor of an earlier version is found by its heartbeat instead, and a querier of an earlier
    /// version by the lease that it holds as a rule worker.
    ///
    /// A process that was killed stays in the list until its lease ends, even if its successor is listed with the same
    /// address.
    ///
    /// - Parameter heartbeatTimeout: Distributors that have sent no heartbeat for longer than this are omitted.
    package func knownProcesses(heartbeatTimeout: Duration) async throws -> [KnownProcess] {
        try await read(.allTenants) { connection in
            func holders(_ prefix: String) throws -> [String] {
                try Self.holders(prefix, connection)
            }
            // The name of a distributor is its address, a hyphen and a random number.
            let distributors = try connection.query(
                "select name from distributors where heartbeat_at >= \(.ago(heartbeatTimeout))"
            ) { row in
                let name = try row.text(0)
                return String(name[..<(name.lastIndex(of: "-") ?? name.endIndex)])
            }
            let workers = try holders(RuleLeases.prefix + "workers/")
            return try KnownProcess.Role.allCases.flatMap { role in
                let current = try holders(role.leasePrefix).map { KnownProcess(role, url: $0) }
                let earlier = (role == .distributor ? distributors : workers)
                    .filter { address in !current.contains { $0.address == address } }
                    .map { KnownProcess(role, address: $0, scheme: nil) }
                return (current + earlier).sorted { $0.address < $1.address }
            }
        }
    }

    /// The holders of the unexpired leases of ``KnownProcess/leaseTenant`` whose names begin with `prefix`.
    package func leaseHolders(_ prefix: String) async throws -> [String] {
        try await read(.tenant(KnownProcess.leaseTenant)) { try Self.holders(prefix, $0) }
    }

    private static func holders(_ prefix: String, _ connection: Connection) throws -> [String] {
        try connection.query(
            """
            select holder from leases
            where tenant_id = \(KnownProcess.leaseTenant) and name like \(prefix + "%")
                and expires_at > \(.now)
            """
        ) { try $0.text(0) }
    }
}

extension KnownProcess {
    fileprivate init(_ role: Role, url: String) {
        let scheme = ["http", "https"].first { url.hasPrefix($0 + "://") }
        let address = url.dropFirst(scheme.map { ($0 + "://").count } ?? 0)
        self.init(role, address: String(address), scheme: scheme)
    }
}
