package import ClusterInterface
import MetricsModel

extension SQLStore {
    package func record(_ loss: DataLoss) async throws {
        try await write(.cluster) { try Self.record(loss, $0) }
    }

    /// Records a loss that is known to be new, even if an acknowledged loss already covers its time range.
    package func recordNew(_ loss: DataLoss) async throws {
        try await write(.cluster) { try Self.record(loss, isNew: true, $0) }
    }

    /// - Parameter isNew: Whether the loss is known to be new, so that it is recorded even if an acknowledged loss
    ///   covers it.
    package static func record(
        _ loss: DataLoss,
        isNew: Bool = false,
        _ connection: Connection
    ) throws {
        guard !loss.range.isEmpty else { return }
        let (tenant, start, end) = (loss.tenant?.name ?? "", loss.range.start, loss.range.end)
        let alike: SQLStatement = "tenant = \(tenant) and cause = \(loss.cause.rawValue)"
        // Lock, because several processes may record the same loss at the same time.
        try connection.lock("data losses")
        // Skip the loss if an existing row already covers its time range. This check always considers unacknowledged
        // rows. Which acknowledged rows it considers depends on the loss:
        // - If `isNew` is set, it considers none.
        // - If the loss has been recorded before, it considers those from `loss.number` onwards, so that the
        //   acknowledgement of an older loss does not hide this loss.
        // - Otherwise `loss.number` is 0, and it considers all of them.
        let first: Int64 = isNew ? .max : loss.number
        let candidates: SQLStatement =
            "\(alike) and (acknowledged_at is null or number >= \(first))"
        let including = try connection.query(
            """
            select number from data_losses
            where \(candidates) and start_time <= \(start) and end_time >= \(end) limit 1
            """
        ) { try $0.integer(0) }
        guard including.isEmpty else { return }
        let touching = try connection.query(
            """
            select \(DataLoss.columns) from data_losses
            where \(alike) and acknowledged_at is null and start_time <= \(end) and end_time >= \(start)
            order by number limit 1
            """,
            DataLoss.init
        )
        if let known = touching.first {
            let range = known.range.union(loss.range)
            try connection.execute(
                """
                update data_losses set start_time = \(range.start), end_time = \(range.end)
                where number = \(known.number)
                """
            )
        } else {
            try connection.raiseSequences()
            try connection.execute(
                """
                insert into data_losses (tenant, start_time, end_time, cause, noticed_at)
                values (\(tenant), \(start), \(end), \(loss.cause.rawValue), \(.now))
                """
            )
        }
    }

    package func unacknowledgedLosses() async throws -> [DataLoss] {
        try await losses(where: "acknowledged_at is null")
    }

    /// The random ID that was created with the database's schema; standbys and backups share it.
    package func clusterID() async throws -> String {
        try await read(.cluster) { connection in
            try connection.query("select id from cluster") { try $0.text(0) }.first ?? "none"
        }
    }

    /// All losses, including acknowledged ones, sorted by number.
    package func allLosses() async throws -> [DataLoss] { try await losses(where: "true") }

    /// Acknowledges a loss, so that it is no longer reported; the call may be repeated.
    ///
    /// - Returns: Whether there is a loss with this number.
    package func acknowledge(loss number: Int64) async throws -> Bool {
        try await write(.cluster) { connection in
            try connection.execute(
                """
                update data_losses set acknowledged_at = coalesce(acknowledged_at, \(.now))
                where number = \(number)
                """
            ) > 0
        }
    }

    private func losses(where condition: SQLStatement) async throws -> [DataLoss] {
        try await read(.cluster) { connection in
            try connection.query(
                "select \(DataLoss.columns) from data_losses where \(condition) order by number",
                DataLoss.init
            )
        }
    }
}

extension DataLoss {
    fileprivate static let columns: SQLStatement = """
        number, tenant, start_time, end_time, cause, \(.milliseconds(of: "acknowledged_at"))
        """

    fileprivate init(_ row: any SQLRow) throws {
        self.init(
            tenant: try row.text(1).isEmpty ? nil : try row.tenant(1),
            range: try row.range(2, 3),
            cause: Cause(rawValue: try row.text(4))
        )
        number = try row.integer(0)
        isAcknowledged = try row.optionalInteger(5) != nil
    }
}
