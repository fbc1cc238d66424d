public import ClusterInterface
internal import Machine
internal import MetricsModel
internal import Synchronization

/// The latest copy of all unprocessed deletion requests, which queries use while the store does not answer.
///
/// Nobody can request a deletion during the outage. So the copy can lack only the deletions that were requested between
/// the last refresh and the start of the outage.
public final class DeletionCopy: Sendable {
    private struct State {
        var deletions: [TenantID: [SeriesDeletion]]
        /// The uptime in milliseconds at which the last successful read of the deletions began.
        var readAt: Int64
    }

    /// The form in which the copy is saved for the next run of the process.
    package struct Saved: Codable {
        fileprivate let deletions: [SeriesDeletion]
        /// The time at which the deletions were read from the store, in milliseconds since the Unix epoch.
        fileprivate let readAt: Int64
    }

    /// The error for deletion requests whose selectors take more memory than the copy may use.
    public struct TooLarge: Error, CustomStringConvertible {
        public let limit: Int

        public var description: String {
            "deletions that are not done have more than \(limit) bytes of selectors"
        }
    }

    /// The maximum number of bytes of selectors, over all tenants.
    static let maximumSize = 64 << 20

    private let state = Mutex<State?>(nil)

    let clock: any ProcessClock

    public init() { clock = SystemClock() }

    package init(clock: any ProcessClock) { self.clock = clock }

    /// How long ago the last successful read began; nil if there is no copy.
    package var age: Duration? { state.withLock { $0.map(age(of:)) } }

    private func age(of state: State) -> Duration { .milliseconds(clock.uptime - state.readAt) }

    /// Reads the deletions again.
    ///
    /// If that fails, the copy stays as it is.
    public func refresh(from store: any DeletionStore) async throws {
        let readAt = clock.uptime
        var deletions: [TenantID: [SeriesDeletion]] = [:]
        var size = 0
        for tenant in try await store.tenantsWithDeletions() {
            let found = try await store.deletionsInForce(of: tenant, overlapping: .all)
            size += found.reduce(0) { $0 + $1.size }
            guard size <= Self.maximumSize else {
                // Discard the copy, because with an incomplete copy queries would return deleted samples.
                state.withLock { $0 = nil }
                throw TooLarge(limit: Self.maximumSize)
            }
            deletions[tenant] = found
        }
        state.withLock { $0 = State(deletions: deletions, readAt: readAt) }
    }

    /// The copy to save; nil if there is none, or if it is too large to be written often.
    package var saved: Saved? {
        guard let state = state.withLock({ $0 }) else { return nil }
        let all = state.deletions.values.flatMap(\.self)
        let size = all.reduce(0) { $0 + $1.selectors.reduce(256) { $0 + $1.utf8.count } }
        guard size <= Self.maximumSize / 16 else { return nil }
        return Saved(deletions: all, readAt: clock.wallClock - (clock.uptime - state.readAt))
    }

    package func restore(_ saved: Saved) {
        let readAt = clock.uptime - max(0, clock.wallClock - max(0, saved.readAt))
        state.withLock {
            $0 = State(
                deletions: Dictionary(grouping: saved.deletions, by: \.tenant),
                readAt: readAt
            )
        }
    }

    /// A tenant's deletions that overlap a range, and the age of the copy; nil if there is no copy.
    func deletions(
        of tenant: TenantID,
        overlapping range: TimeRange
    ) -> (deletions: [SeriesDeletion], age: Duration)? {
        state.withLock { state in
            state.map { state in
                let found = state.deletions[tenant] ?? []
                return (found.filter { $0.range.overlaps(range) }, age(of: state))
            }
        }
    }
}
