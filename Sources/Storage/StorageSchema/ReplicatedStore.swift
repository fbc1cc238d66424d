/// A store on a server that may have standbys.
package protocol ReplicatedStore: Sendable {
    /// Probes all servers of the URL; the result is empty if the URL names only one server.
    func survey() async -> ServerSurvey

    /// How safe a commit on the server in use is.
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
    /// The setting `fsync`.
    package var syncsToDisk: Bool
    /// Standbys and other receivers of the server's log that are connected.
    package var standbyCount: Int
    /// Whether a commit waits for a standby.
    package var waitsForStandby: Bool

    package init(syncsToDisk: Bool, standbyCount: Int, waitsForStandby: Bool) {
        self.syncsToDisk = syncsToDisk
        self.standbyCount = standbyCount
        self.waitsForStandby = waitsForStandby
    }
}
