package import ClusterInterface

/// Repeats background work on the clock of a process, until the process stops or the task is cancelled.
///
/// Rounds never overlap: the pause begins when a round has ended. A stop cancels the round that is under way.
package struct PeriodicJob {
    private let interval: () -> Duration
    private let jitter: ClosedRange<Double>?
    private let startsAtOnce: Bool
    private let clock: any ProcessClock

    /// - Parameters:
    ///   - interval: The pause between two rounds. It is evaluated again before each pause.
    ///   - jitter: The range of a random factor for each pause, so that processes that started together do not call the
    ///     store together.
    ///   - startsAtOnce: Whether the first round comes before the first pause.
    package init(
        every interval: @autoclosure @escaping () -> Duration,
        jitter: ClosedRange<Double>? = nil,
        startsAtOnce: Bool = false,
        on clock: any ProcessClock
    ) {
        self.interval = interval
        self.jitter = jitter
        self.startsAtOnce = startsAtOnce
        self.clock = clock
    }

    /// Calls `round` repeatedly; the closure may read and change variables of the caller.
    ///
    /// - Parameter isDone: Whether to end the job early; it is evaluated after each round.
    package func run(
        until isDone: @autoclosure @escaping () -> Bool = false,
        _ round: @escaping () async -> Void
    ) async {
        // `nonisolated(unsafe)` is safe here, because only one child task calls the closures, and the caller is
        // suspended until that task has ended.
        nonisolated(unsafe) let rounds = {
            if !startsAtOnce { try await pause() }
            while true {
                await round()
                if isDone() { return }
                try await pause()
            }
        }
        await GracefulStop.cancelling { try? await rounds() }
    }

    private func pause() async throws {
        let interval = interval()
        try await clock.sleep(jitter.map { interval * clock.random(in: $0) } ?? interval)
    }
}
