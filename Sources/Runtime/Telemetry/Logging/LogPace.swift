internal import Synchronization

/// Rate-limits a repeated log message to one per 10 s.
package final class LogPace: Sendable {
    private let state = Mutex<(quietUntil: ContinuousClock.Instant, silent: Int)>((.now, 0))

    /// Shortest time between two log messages.
    private static let quietTime = Duration.seconds(10)

    package init() {}

    /// - Returns: The number of events suppressed since the last message; nil if this event is suppressed too.
    package func next() -> Int? {
        let now = ContinuousClock.now
        return state.withLock { state in
            guard now >= state.quietUntil else {
                state.silent += 1
                return nil
            }
            defer { state = (now + Self.quietTime, 0) }
            return state.silent
        }
    }
}
