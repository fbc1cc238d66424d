/// A store on a server that may have standbys.
package protocol ReplicatedStore: Sendable {
    /// Probes all servers of the URL; the result is empty if the URL names only one server.
    func survey() async -> ServerSurvey

    /// Reads the facts that decide which failures a commit survives: the settings and standbys of the server in use.
    func durability() async throws -> Durability
}

/// The state of the servers of a URL, each named by host and port.
package struct ServerSurvey: Sendable, Equatable {
    /// The servers that accept writes.
    package var writable: [String]
    /// The servers that do not respond.
    package var silent: [String]

    package init(writable: [String] = [], silent: [String] = []) {
        self.writable = writable
        self.silent = silent
    }
}

/// The settings and standbys that decide which failures a commit survives.
package struct Durability: Sendable, Equatable {
    /// Whether PostgreSQL's setting `fsync` is on.
    package var syncsToDisk: Bool
    /// The number of connected standbys and other receivers of the server's write-ahead log.
    package var standbyCount: Int
    /// Whether a commit waits for a standby.
    package var waitsForStandby: Bool

    package init(syncsToDisk: Bool, standbyCount: Int, waitsForStandby: Bool) {
        self.syncsToDisk = syncsToDisk
        self.standbyCount = standbyCount
        self.waitsForStandby = waitsForStandby
    }
}
