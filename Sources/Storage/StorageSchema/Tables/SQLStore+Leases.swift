package import ClusterInterface
package import MetricsModel

extension SQLStore {
    package func acquireLease(
        _ name: String,
        of tenant: TenantID,
        holder: String,
        lasting: Duration
    ) async throws -> Lease? {
        try await write(.tenant(tenant)) { connection in
            let epoch = try connection.next(.leaseEpochs)
            return try connection.query(
                """
                insert into leases (tenant_id, name, holder, epoch, expires_at)
                values (\(tenant), \(name), \(holder), \(epoch), \(.fromNow(lasting)))
                on conflict (tenant_id, name) do update set holder = excluded.holder,
                    epoch = excluded.epoch, expires_at = excluded.expires_at
                where leases.expires_at < \(.now)
                returning epoch
                """
            ) { row in
                Lease(tenant: tenant, name: name, epoch: try row.integer(0))
            }.first
        }
    }

    package func renewLease(_ lease: Lease, lasting: Duration) async throws {
        try await write(.tenant(lease.tenant)) { connection in
            let changed = try connection.execute(
                """
                update leases set expires_at = \(.fromNow(lasting))
                where tenant_id = \(lease.tenant) and name = \(lease.name) and epoch = \(lease.epoch)
                """
            )
            guard changed == 1 else { throw StoreError.leaseLost(lease.name) }
        }
    }

    package func releaseLease(_ lease: Lease) async throws {
        try await write(.tenant(lease.tenant)) { connection in
            _ = try connection.execute(
                """
                delete from leases
                where tenant_id = \(lease.tenant) and name = \(lease.name) and epoch = \(lease.epoch)
                """
            )
        }
    }

    /// Throws unless the epoch of `lease` equals the epoch in the database.
    ///
    /// The lease's row stays locked until the transaction ends, so that no other process can take over the lease
    /// meanwhile.
    static func require(_ lease: Lease, _ connection: Connection) throws {
        let epochs = try connection.query(
            """
            select epoch from leases where tenant_id = \(lease.tenant) and name = \(lease.name)
            \(.forUpdate)
            """
        ) { try $0.integer(0) }
        guard epochs == [lease.epoch] else { throw StoreError.leaseLost(lease.name) }
    }

    /// Deletes leases that ended more than a day ago.
    package func removeOldLeases() async throws {
        try await write(.allTenants) { connection in
            _ = try connection.execute(
                "delete from leases where expires_at < \(.ago(.seconds(86_400)))"
            )
        }
    }
}
