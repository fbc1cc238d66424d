internal import Assembly
internal import ConfigurationText

extension RoleSettings {
    /// The section `data`.
    static let dataKeys = [
        ConfigurationKey(
            "data.directory",
            \.roles.directory,
            .path,
            for: [.engram, .distributor, .ingester, .querier],
            """
            Directory for local data: the write-ahead log, the querier's disk cache, and large responses that clients \
            are still reading. It also holds the state that a process needs to restart during a database outage. \
            `engram` keeps its SQLite database here by default.
            """
        )
    ]
}
