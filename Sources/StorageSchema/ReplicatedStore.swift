/// A store on a server that may have standbys.
public protocol ReplicatedStore: Sendable {
    /// The servers of the URL that accept writes, as host and port; none if the URL names only one.
    func writableServers() async -> [String]

    /// How safe a commit on the server in use is.
    func durability() async throws -> Durability
}

/// What a commit survives.
public struct Durability: Sendable, Equatable {
    /// The setting `fsync`.
    public var syncsToDisk: Bool
    /// Standbys and other receivers of the server's log that are connected.
    public var standbyCount: Int
    /// Whether a commit waits for a standby.
    public var waitsForStandby: Bool

    public init(syncsToDisk: Bool, standbyCount: Int, waitsForStandby: Bool) {
        self.syncsToDisk = syncsToDisk
        self.standbyCount = standbyCount
        self.waitsForStandby = waitsForStandby
    }
}
