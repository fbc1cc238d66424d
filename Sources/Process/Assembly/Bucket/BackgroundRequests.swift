package import ClusterInterface
package import MetricsModel
internal import Synchronization

/// A wrapper around a bucket that measures how long background work waits for the bucket's responses.
package final class BackgroundRequests: ObjectStore {
    private struct State {
        var running = 0
        var waited = Duration.zero
        var countedAt: Int64 = 0

        mutating func count(adding reads: Int, at now: Int64) {
            if running > 0 { waited += .milliseconds(now - countedAt) }
            (running, countedAt) = (running + reads, now)
        }
    }

    private let bucket: any ObjectStore
    private let clock: any ProcessClock
    private let state = Mutex(State())

    package init(_ bucket: any ObjectStore, clock: any ProcessClock) {
        self.bucket = bucket
        self.clock = clock
    }

    /// Returns the time that background reads and uploads have spent waiting since the previous call.
    ///
    /// If several requests wait at once, that time is counted only once.
    func takeWaitingTime() -> Duration {
        state.withLock { state in
            state.count(adding: 0, at: clock.uptime)
            defer { state.waited = .zero }
            return state.waited
        }
    }

    package var location: String { bucket.location }

    package func read(
        _ key: String,
        range: Range<Int>,
        for tenant: TenantID?
    ) async throws -> [UInt8] {
        guard tenant == nil else { return try await bucket.read(key, range: range, for: tenant) }
        return try await waiting { try await bucket.read(key, range: range, for: nil) }
    }

    package func readWhole(_ key: String) async throws -> [UInt8] {
        try await waiting { try await bucket.readWhole(key) }
    }

    package func put(_ bytes: [UInt8], as key: String) async throws {
        try await waiting { try await bucket.put(bytes, as: key) }
    }

    package func list(prefix: String, from token: String?) async throws -> ObjectPage {
        try await bucket.list(prefix: prefix, from: token)
    }

    package func delete(_ keys: [String]) async throws { try await bucket.delete(keys) }

    private func waiting<Value>(_ request: () async throws -> Value) async throws -> Value {
        state.withLock { $0.count(adding: 1, at: clock.uptime) }
        defer { state.withLock { $0.count(adding: -1, at: clock.uptime) } }
        return try await request()
    }
}
