/// A store on a server that may have standbys.
public protocol ReplicatedStore: Sendable {
    /// Asks all servers of the URL; none if it names only one.
    func survey() async -> ServerSurvey

    /// How safe a commit on the server in use is.
    func durability() async throws -> Durability
}

/// The state of the servers of a URL, each named by host and port.
public struct ServerSurvey: Sendable, Equatable {
    /// The servers that accept writes.
    public var writable: [String]
    /// The servers that do not respond.
    public var silent: [String]

    public init(writable: [String] = [], silent: [String] = []) {
        self.writable = writable
        self.silent = silent
    }
}

/// The settings and standbys that decide which failures a commit survives.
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
