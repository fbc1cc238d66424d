internal import Assembly
internal import ConfigurationText

extension RoleSettings {
    /// The section `data`.
    static let dataKeys = [
        ConfigurationKey(
            "data.directory",
            \.roles.directory,
            .path,
            for: [.engram, .ingester, .querier],
            "Directory of the write-ahead log, of the querier's cache on disk, of long responses while clients "
                + "read them and, for `engram`, of the embedded store."
        )
    ]
}
