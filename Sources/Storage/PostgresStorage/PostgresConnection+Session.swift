import ClusterInterface

/// The setup of new sessions, and the cleanup of abandoned ones.
extension PostgresConnection {
    /// Session settings that make the server notice quickly if this process has vanished without closing its
    /// connection.
    ///
    /// By default the server would keep the session and its locks for two hours. Behind a pooler in transaction mode,
    /// the settings apply to the pooler's own connections.
    private static let settingsOfSession = """
        set tcp_keepalives_idle = 10; set tcp_keepalives_interval = 5; set tcp_keepalives_count = 3;
        set tcp_user_timeout = 25000; set client_connection_check_interval = 10000
        """

    /// The application name that `pg_stat_activity` shows, unless the database URL overrides it.
    ///
    /// PostgreSQL truncates the name to 63 bytes. To stay within that limit, this method drops the beginning of a long
    /// client name. It keeps the end, because client names usually differ there.
    static func applicationName(of settings: PostgresSettings) -> String {
        settings.clientName.isEmpty ? "engram" : "engram " + settings.clientName.suffix(56)
    }

    /// Prepares a new session.
    ///
    /// - Throws: If the server does not answer. Some proxies refuse the session settings; such a refusal is harmless
    ///   and is ignored.
    func prepareSession(within limit: Duration) throws(StoreError) {
        do {
            try run(Self.settingsOfSession, within: limit)
        } catch {
            guard isAlive else { throw error }
        }
    }

    /// Closes the sessions that an earlier process with the same client name has left behind.
    ///
    /// Recently used sessions stay open, because they may belong to a running process with this name. If an idle
    /// session of a running process is closed by mistake, that process simply opens a new one.
    ///
    /// - Throws: If the server does not answer.
    func closeFormerSessions(of settings: PostgresSettings) throws(StoreError) {
        guard !settings.clientName.isEmpty else { return }
        let name = try literal(Self.applicationName(of: settings))
        let idle = Int(settings.answerTimeout / .milliseconds(1))
        do {
            // The test of `current_setting` makes the statement close nothing if the URL overrides `application_name`.
            // The name from the URL is shared with other processes, so it does not identify this process's sessions.
            try run(
                """
                select pg_terminate_backend(pid) from pg_stat_activity
                where application_name = \(name) and current_setting('application_name') = \(name)
                    and usename = current_user and pid <> pg_backend_pid() and state <> 'active'
                    and state_change < clock_timestamp() - interval '\(idle) ms'
                """,
                within: settings.answerTimeout
            )
        } catch {
            guard isAlive else { throw error }
        }
    }
}
