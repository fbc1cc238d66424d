import Foundation

/// Standbys and base backups, which work only for a server that the tests started.
extension ThrowawayPostgres {
    /// Starts an asynchronous standby of this server, from a base backup.
    ///
    /// - Parameter settings: As for ``start(settings:on:)``.
    package func startStandby(settings: [String] = []) throws -> ThrowawayPostgres {
        // Keep enough WAL for the standby to catch up if it reconnects after `cutOff()`.
        try set("wal_keep_size", to: "256MB")
        return try startCopy(settings: settings, options: ["--write-recovery-conf"])
    }

    /// Starts a server from a base backup of this one; it accepts writes, and stays on the same timeline.
    package func startRestoredCopy(settings: [String] = []) throws -> ThrowawayPostgres {
        try startCopy(settings: settings, options: [])
    }

    /// Waits until this standby has everything that the primary has committed.
    package func catchUp(with primary: ThrowawayPostgres) throws {
        let position = try primary.queryAsSuperuser("select pg_current_wal_flush_lsn()")
        try wait(until: "select pg_last_wal_replay_lsn() >= '\(position)'")
    }

    /// Ends the replication to this standby; it gets nothing that the primary commits after the call.
    package func cutOff() throws {
        try set("primary_conninfo", to: "")
        try wait(until: "select not exists (select 1 from pg_stat_wal_receiver)")
    }

    /// Lets this standby follow a primary, also a new one.
    package func follow(_ primary: ThrowawayPostgres) throws {
        try set("primary_conninfo", to: try primary.superuserURL())
    }

    /// Makes this standby a primary, and waits until it accepts writes.
    package func promote() throws {
        try queryAsSuperuser("select pg_promote(wait => false)")
        try wait(until: "select not pg_is_in_recovery()")
    }

    /// Changes a setting of the running server, and waits until new sessions have it.
    package func set(_ name: String, to value: String) throws {
        try queryAsSuperuser("alter system set \(name) = '\(value)'")
        try queryAsSuperuser("select pg_reload_conf()")
        try wait(until: "select current_setting('\(name)') = '\(value)'")
    }

    /// The URL of a database on several servers, in this order.
    ///
    /// - Parameter database: The URL of the database on any of them.
    package static func url(_ database: String, on servers: [ThrowawayPostgres]) -> String {
        let name = database.split(separator: "/").last ?? ""
        return "postgres://\(role)@\(servers.compactMap(\.address).joined(separator: ","))/\(name)"
    }

    /// Makes a base backup of this server, which must have WAL archiving enabled.
    ///
    /// - Returns: A function that starts a server from the backup and waits until recovery has finished. Its argument
    ///   is the content of that server's `postgresql.auto.conf`.
    package func backUp() throws -> (_ configuration: String) throws -> ThrowawayPostgres {
        let folder = try baseBackup(options: [])
        return { configuration in
            for (name, text) in [("postgresql.auto.conf", configuration), ("recovery.signal", "")] {
                try Data(text.utf8).write(to: folder.appendingPathComponent("data/" + name))
            }
            if geteuid() == 0 { try Command.run(["chown", "-R", "postgres", folder.path]) }
            let server = try Self.start(settings: [], on: nil) { folder }
            try server.wait(until: "select not pg_is_in_recovery()")
            return server
        }
    }

    private func startCopy(settings: [String], options: [String]) throws -> ThrowawayPostgres {
        try Self.start(settings: settings, on: nil) { try baseBackup(options: options) }
    }

    private func baseBackup(options: [String]) throws -> URL {
        guard let binaries = Self.binaries else {
            throw TestSupportError("PostgreSQL is not installed")
        }
        let folder = try Self.makeFolder()
        let command = [
            binaries + "/pg_basebackup", "--dbname", try superuserURL(), "--pgdata",
            folder.path + "/data",
            "--checkpoint=fast", "--no-sync", "--no-manifest",
        ]
        try Command.run(Self.asPostgres(command + options))
        return folder
    }

    private func wait(until condition: String) throws {
        let deadline = ContinuousClock.now + .seconds(120)
        while try queryAsSuperuser(condition) != "t" {
            guard ContinuousClock.now < deadline else {
                throw TestSupportError("not true after 120 s: \(condition)")
            }
            usleep(50_000)
        }
    }
}
