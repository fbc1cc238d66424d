/// A store on a server that may have standbys.
public protocol ReplicatedStore: Sendable {
    /// Asks all servers of the URL; none if it names only one.
    func survey() async -> ServerSurvey

    /// How safe a commit on the server in use is.
    func durability() async throws -> Durability
}

/// The state of the servers of a URL, each named by host and port.
public struct ServerSurvey: Sendable, Equatable {
    /// Those that accept writes.
    public var writable: [String]
    /// Those that do not answer.
    public var silent: [String]

    public init(writable: [String] = [], silent: [String] = []) {
        self.writable = writable
        self.silent = silent
    }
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
