/// How the store uses its database.
package struct PostgresSettings: Sendable {
    /// The number of connections, at least 1.
    ///
    /// Each connection has its own thread.
    package var connectionCount = 4
    /// The longest time that a call waits for a free connection.
    package var maximumWait: Duration = .seconds(10)
    /// The longest time that one statement may run; then the database ends it.
    package var statementTimeout: Duration = .seconds(60)
    /// The timeout for connecting to one server; libpq uses whole seconds and a minimum of 2 seconds.
    ///
    /// It is shorter than ``answerTimeout``. So if the first server in a URL has vanished, the second one is reached
    /// before an outage is declared.
    package var connectTimeout: Duration = .seconds(3)
    /// If no connection can be opened and no transaction can begin for this long, the database counts as unavailable.
    package var answerTimeout: Duration = .seconds(4)
    /// The maximum number of bytes that one statement returns; a longer read is split into several statements.
    package var maximumReadSize = 32 << 20
    /// The name that identifies this process in PostgreSQL's list of sessions; empty if the process has no name.
    ///
    /// The name stays the same across restarts. The store closes any sessions left behind by an earlier process with
    /// the same name.
    package var clientName = ""
    /// The newest server position that an earlier run of this process knew; servers at an older position are not used.
    package var knownPosition: ServerPosition?
    /// Returns the current credentials for each new connection.
    ///
    /// The user and password in the returned `url` override those in the store's URL. The returned `password` overrides
    /// the password in either URL.
    package var credentials: @Sendable () throws -> (url: String?, password: String?) = {
        (nil, nil)
    }

    package init() {}
}

/// The store's URL is not valid for libpq.
///
/// The message does not contain the URL, which may include a password.
package struct PostgresURLError: Error, CustomStringConvertible {
    package var description: String { "the store URL is not a libpq connection URI" }
}
