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
            "Directory of the write-ahead log, of the querier's cache on disk, of long responses while clients "
                + "read them, of what a process needs to restart while the database is unavailable and, for "
                + "`engram`, of the embedded store."
        )
    ]
}
