/// The local disk.
public struct DataSettings: Sendable, Equatable {
    /// Created if it does not exist.
    public var directory = "./data"

    static let keys = [
        ConfigurationKey(
            "data.directory",
            \.data.directory,
            .path,
            for: [.engram, .ingester, .querier],
            "Directory of the write-ahead log, of the querier's cache on disk, of long responses while clients "
                + "read them and, for `engram`, of the embedded store."
        )
    ]
}
