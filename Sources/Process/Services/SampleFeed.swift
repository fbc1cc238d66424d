package import ClusterInterface
package import Distribution
internal import ServiceLifecycle
internal import Telemetry

/// Generates samples inside `engram` without any client, as `engram demo` does.
package protocol SampleFeed: Sendable {
    /// Writes the historical samples that must exist before the process is ready and evaluates rules.
    func writePast(to distributor: Distributor, limits: LimitsTable) async throws

    /// Continues writing until its task is cancelled.
    func writeLive(to distributor: Distributor, limits: LimitsTable) async throws

    /// The text that the process prints when it is ready.
    func greeting(url: String) -> String
}

/// Runs a feed as long as the process runs.
struct FeedService: Service {
    private static let condition = "feed"

    private let feed: any SampleFeed
    private let distributor: Distributor
    private let limits: LimitsTable
    private let readiness: Readiness

    init(
        _ feed: any SampleFeed,
        to distributor: Distributor,
        limits: LimitsTable,
        readiness: Readiness
    ) {
        self.feed = feed
        self.distributor = distributor
        self.limits = limits
        self.readiness = readiness
        readiness.set(Self.condition, .notReady(reason: "writing the past"))
    }

    func run() async throws {
        do {
            try await cancelWhenGracefulShutdown {
                try await feed.writePast(to: distributor, limits: limits)
                readiness.set(Self.condition, .ready)
                try await feed.writeLive(to: distributor, limits: limits)
            }
        } catch is CancellationError {}
    }
}
