/// The SQL fragments that differ between PostgreSQL and SQLite.
///
/// A time is a `timestamptz` in PostgreSQL, and milliseconds since the Unix epoch in SQLite. Times always come from the
/// database's clock, so the clocks of Engram's processes need not be accurate.
extension SQLStatement {
    /// The current time, in the database's time type.
    package static let now = either(postgres: "clock_timestamp()", sqlite: sqliteNow)

    /// The current time in milliseconds since the Unix epoch.
    static let nowMilliseconds = either(
        postgres: "(extract(epoch from clock_timestamp()) * 1000)::bigint",
        sqlite: sqliteNow
    )

    private static let sqliteNow =
        "cast(round((julianday('now') - 2440587.5) * 86400000.0) as integer)"

    private static let perMillisecond = either(postgres: " * interval '1 millisecond'", sqlite: "")

    /// The time this many milliseconds ago, in the database's time type; NULL if `milliseconds` is nil.
    package static func ago(milliseconds: Int64?) -> SQLStatement {
        "\(now) - \(milliseconds)\(perMillisecond)"
    }

    package static func ago(_ duration: Duration) -> SQLStatement {
        ago(milliseconds: milliseconds(duration))
    }

    /// The current time plus a duration, in the database's time type.
    package static func fromNow(_ duration: Duration) -> SQLStatement {
        "\(now) + \(milliseconds(duration))\(perMillisecond)"
    }

    /// The size in bytes of the text in a column; `length` would count characters.
    static func size(ofText column: String) -> SQLStatement {
        either(postgres: "octet_length(\(column))", sqlite: "length(cast(\(column) as blob))")
    }

    /// How long ago the time in a column was, to be read with ``SQLRow/age(_:)``.
    package static func age(of column: String) -> SQLStatement {
        either(
            postgres: "(extract(epoch from clock_timestamp() - \(column)) * 1000)::bigint",
            sqlite: "\(sqliteNow) - \(column)"
        )
    }

    /// The time in a column as milliseconds since the Unix epoch.
    package static func milliseconds(of column: String) -> SQLStatement {
        either(postgres: "(extract(epoch from \(column)) * 1000)::bigint", sqlite: column)
    }

    /// The function that returns its greatest argument.
    package static let greatest = either(postgres: "greatest", sqlite: "max")

    /// Locks the selected rows until the transaction ends.
    ///
    /// SQLite needs no lock, because it has only one writer at a time.
    package static let forUpdate = either(postgres: "for update", sqlite: "")

    /// Locks the selected rows, and skips those that another transaction has locked.
    package static let forUpdateSkipLocked = either(postgres: "for update skip locked", sqlite: "")

    /// A query that returns a row if the table exists.
    static func find(table: String) -> SQLStatement {
        either(
            postgres: "select 1 where to_regclass('\(table)') is not null",
            sqlite: "select 1 from sqlite_master where type = 'table' and name = '\(table)'"
        )
    }

    private static func milliseconds(_ duration: Duration) -> Int64 {
        Int64(duration / .milliseconds(1))
    }
}

/// A counter that never goes back.
///
/// In SQLite, the next version of overrides or of rule groups is the highest version in the table plus 1. These two
/// counters therefore rely on the rows of their tables never being deleted. The other counters keep their values even
/// if the rows that use their numbers are deleted.
package enum SQLCounter: String, CaseIterable, Sendable {
    case leaseEpochs = "lease_epochs"
    case electionVersions = "ha_election_versions"
    case overridesVersions = "tenant_overrides_versions"
    case ruleGroupVersions = "rule_group_versions"
    case deletionNumbers = "deletion_numbers"
}

extension SQLConnection {
    /// Returns an SQL expression for the next number of a counter, to be used in one statement of this transaction.
    ///
    /// PostgreSQL uses a sequence with the counter's name. SQLite either keeps the counter in a table with one row, or
    /// continues from the highest number in the table that uses the counter.
    package func next(_ counter: SQLCounter) throws -> SQLStatement {
        if dialect == .postgres {
            // Skip `raiseSequences()` for lease epochs and election versions, because these numbers are requested
            // often. Their sequences are instead raised whenever a new database term is recorded (see `StoreHistory`).
            if counter != .leaseEpochs, counter != .electionVersions { try raiseSequences() }
            return SQLStatement(stringLiteral: "nextval('\(counter.rawValue)')")
        }
        switch counter {
        case .leaseEpochs:
            try execute("update lease_epochs set epoch = epoch + 1")
            return "(select epoch from lease_epochs)"
        case .electionVersions:
            try execute("update ha_election_versions set version = version + 1")
            return "(select version from ha_election_versions)"
        case .overridesVersions:
            return "(select coalesce(max(version), 0) + 1 from tenant_overrides)"
        case .ruleGroupVersions:
            return "(select coalesce(max(version), 0) + 1 from rule_groups)"
        case .deletionNumbers: return "null"  // An integer primary key with autoincrement.
        }
    }

    /// Waits for the lock with the given name, and holds it until the transaction ends.
    ///
    /// SQLite needs no lock, because it has only one writer at a time.
    package func lock(_ name: String) throws {
        guard dialect == .postgres else { return }
        try execute("select pg_advisory_xact_lock(hashtextextended(\(name), 0))")
    }
}
