internal import ClusterInterface
internal import Foundation
internal import StorageSchema

/// Finds problems with the database and with the work of compactors.
enum StoreChecks {
    private static let databasePage = "docs/operation/operations.md#the-database-is-away"
    private static let rolesPage = "docs/operation/postgresql.md#roles"

    /// - Parameter server: The database server, if it is known.
    static func problem(_ error: StoreError, _ server: DatabaseServer?) -> Problem {
        switch error {
        case .schemaMismatch(let found, let needed) where found < needed:
            let owner = server.map {
                $0.canMigrate ? "" : " as the owner of the tables, not as \($0.role)"
            }
            return Problem(
                .critical,
                found == 0
                    ? "The store has no tables yet."
                    : "The schema has version \(found), and processes of this version need \(needed) to start.",
                remedy: "Run engram migrate\(owner ?? "").",
                page: "docs/operation/postgresql.md#schema"
            )
        case .schemaMismatch(let found, let needed):
            return Problem(
                .warning,
                "The schema has version \(found), which is newer than version \(needed) of this program.",
                remedy: "Use the engram of the version that the cluster runs.",
                page: "docs/operation/upgrade.md"
            )
        // SQLSTATE 42501 means insufficient privilege.
        case .unavailable(let cause) where cause.contains("42501"):
            return Problem(
                .critical,
                "The database refuses what processes need: \(error.refusal ?? cause).",
                remedy: "Give the role the privileges that the page lists.",
                page: rolesPage
            )
        case .unavailable(let cause):
            return Problem(
                .critical,
                error.refusal.map { "The database refuses: \($0)." }
                    ?? "The database does not answer: \(cause).",
                remedy: (error.refusal == nil
                    ? "Bring it back. " : "Correct this in the database, or in store.url. ")
                    + "Writes continue meanwhile, and so do queries of recent data, "
                    + "unless the ingesters have started a short time ago.",
                page: databasePage
            )
        default:
            return Problem(
                .critical,
                "The store cannot be read: \(error).",
                remedy: "Restore a backup if the database is damaged.",
                page: "docs/operation/backup.md"
            )
        }
    }

    /// A problem is reported if the database has fewer free connections than this, because one or two more processes
    /// could use them all up.
    private static let fewConnections = 8

    static func problems(_ server: DatabaseServer) -> [Problem] {
        var problems: [Problem] = []
        if !server.forbiddenTables.isEmpty {
            problems.append(
                Problem(
                    .critical,
                    "The role \(server.role) may not read \(Words.list(server.forbiddenTables)).",
                    remedy: "Run the grants that the page lists, as after each upgrade.",
                    page: rolesPage
                )
            )
        }
        if server.connectionLimit - server.connectionCount < fewConnections {
            problems.append(
                Problem(
                    .critical,
                    "\(server.connectionCount) of \(server.connectionLimit) connections to the database are used.",
                    remedy:
                        "Raise max_connections, lower store.poolSize, or put pgbouncer in between.",
                    page: "docs/operation/postgresql.md#connections"
                )
            )
        }
        if !server.canCreatePartitions {
            problems.append(
                Problem(
                    .critical,
                    "The owner of the tables may not create others, so the samples of a new week cannot be stored.",
                    remedy: "Grant it the privilege CREATE on the schema.",
                    page: rolesPage
                )
            )
        }
        if server.bypassesRowSecurity {
            problems.append(
                Problem(
                    .warning,
                    "The role \(server.role) is a superuser or has BYPASSRLS, so the database does not separate tenants.",
                    remedy:
                        "Give this command the URL of the processes. If it is the same, let them use an ordinary role.",
                    page: rolesPage
                )
            )
        }
        return problems
    }

    static func problems(_ space: StoreSpace) -> [Problem] {
        // Allow 50 % plus 16 MiB of overhead, because empty partitions and recent blocks take space too.
        guard space.tableSize > space.blockSize + space.blockSize / 2 + (16 << 20) else {
            return []
        }
        return [
            Problem(
                .notice,
                "The tables of blocks take \(space.tableSize >> 20) MiB for \(space.blockSize >> 20) MiB of blocks.",
                remedy: space.isPublished
                    ? "Compactors give the rest back once no publication has these tables."
                    : "Compactors give the rest back, unless long transactions hold them up; engram compact does it now.",
                page: "docs/operation/postgresql.md#disk-space"
            )
        ]
    }

    static func problems(_ backlog: StoreBacklog) -> [Problem] {
        compaction(backlog) + deletions(backlog.deletions)
    }

    private static func compaction(_ backlog: StoreBacklog) -> [Problem] {
        var signs: [String] = []
        if let first = backlog.firstUnmergedDay {
            let date = Date(timeIntervalSince1970: Double(first) * 86_400)
                .formatted(.iso8601.year().month().day())
            signs.append(
                "blocks of \(Words.count(backlog.unmergedDays, "day")) are not merged, the first is \(date)"
            )
        }
        if backlog.unremovedBlocks > 0 {
            signs.append("\(Words.count(backlog.unremovedBlocks, "old block")) should be removed")
        }
        guard !signs.isEmpty else { return [] }
        let holders = backlog.compactors
        return [
            Problem(
                .warning,
                "Compaction is behind: \(signs.joined(separator: ", and ")).",
                remedy: holders.isEmpty
                    ? "No process compacts now. Run a querier with the role compact, and look for failed merges in its log."
                    : "\(Words.list(holders)) is at work. Look at /compactor/status there, and run more compactors.",
                page: "docs/operation/operations.md#compaction"
            )
        ]
    }

    private static func deletions(_ deletions: [StoreBacklog.Deletion]) -> [Problem] {
        guard let oldest = deletions.first else { return [] }
        let age = Words.span(milliseconds: oldest.age)
        return [
            Problem(
                .warning,
                deletions.count == 1
                    ? "Deletion \(oldest.number) of tenant \(oldest.tenant) has not been processed for \(age)."
                    : "\(deletions.count) deletions have not been processed, the oldest for \(age): "
                        + "number \(oldest.number) of tenant \(oldest.tenant).",
                remedy: oldest.phase == .ordered
                    ? "It waits until all ingesters have flushed: look for one that does not answer."
                    : "It waits for a compactor: look for failures in the logs of the queriers.",
                page: "docs/operation/operations.md#delete-series"
            )
        ]
    }
}
