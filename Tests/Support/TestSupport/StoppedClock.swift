/// A clock on which no wait ever ends, so that a querier gives up no ingester however slow the machine is.
public struct StoppedClock: Clock {
    public struct Instant: InstantProtocol {
        public func advanced(by duration: Duration) -> Instant { self }
        public func duration(to other: Instant) -> Duration { .zero }
        public static func < (left: Instant, right: Instant) -> Bool { false }
    }

    public init() {}

    public var now: Instant { Instant() }
    public var minimumResolution: Duration { .nanoseconds(1) }

    public func sleep(until deadline: Instant, tolerance: Duration?) async throws {
        try await Task.sleep(for: .seconds(3600))
    }
}
