import ClusterInterface
import Synchronization

/// A clock that only a test moves, so that no result depends on the speed of the machine.
package final class ManualClock: Clock, ProcessClock {
    package typealias Duration = Swift.Duration

    /// What happens to a task that sleeps.
    package enum Sleep: Sendable {
        /// It waits until the test has advanced the clock to its deadline.
        case waits
        /// The clock jumps to its deadline at once.
        case skips
        /// It is cancelled, so that a periodic loop runs once.
        case cancels
    }

    private let behaviour: Sleep
    private let state: Mutex<State>

    /// - Parameters:
    ///   - sleep: What happens to a task that sleeps.
    ///   - wallClock: The start, in milliseconds since the Unix epoch.
    package init(sleep: Sleep = .waits, wallClock: Int64 = 1_700_000_000_000) {
        behaviour = sleep
        state = Mutex(State(wallClockAtStart: wallClock))
    }

    package var now: Instant { state.withLock { $0.now } }
    package var minimumResolution: Duration { .nanoseconds(1) }
    package var uptime: Int64 { now.offset.milliseconds }
    package var wallClock: Int64 {
        state.withLock { $0.wallClockAtStart + $0.now.offset.milliseconds }
    }

    /// The durations of all calls of ``sleep(_:)`` so far.
    package var waits: [Duration] { state.withLock { $0.waits } }

    /// Always the upper bound.
    package func random(in range: ClosedRange<Double>) -> Double { range.upperBound }

    package func sleep(_ duration: Duration) async throws {
        state.withLock { $0.waits.append(duration) }
        try await sleep(until: now.advanced(by: duration), tolerance: nil)
    }

    package func sleep(until deadline: Instant, tolerance: Duration?) async throws {
        try Task.checkCancellation()
        switch behaviour {
        case .waits: try await wait(until: deadline)
        case .skips:
            state.withLock { $0.now = max($0.now, deadline) }
            await Task.yield()
        case .cancels: throw CancellationError()
        }
    }

    /// Moves the time forward, and wakes the tasks whose deadlines it reaches.
    package func advance(by duration: Duration) {
        let due = state.withLock { state in
            let now = state.now.advanced(by: duration)
            state.now = now
            let due = state.sleepers.filter { $0.value.deadline <= now }
            for id in due.keys { state.sleepers[id] = nil }
            return due.values.sorted { $0.deadline < $1.deadline }
        }
        for sleeper in due { sleeper.alarm.finish() }
    }

    /// Moves the time forward while the only periodic loop sleeps, and waits until the loop sleeps again.
    package func advanceLoop(by duration: Duration) async throws {
        try await eventually { hasSleepers }
        advance(by: duration)
        try await eventually { hasSleepers }
    }

    /// Moves the wall clock forward or backward to `time`; uptime and sleeping tasks are not affected.
    package func setWallClock(_ time: Int64) {
        state.withLock { $0.wallClockAtStart = time - $0.now.offset.milliseconds }
    }

    private var hasSleepers: Bool { state.withLock { !$0.sleepers.isEmpty } }

    private func wait(until deadline: Instant) async throws {
        let (ringing, alarm) = AsyncStream.makeStream(of: Void.self)
        let id = state.withLock { state -> Int? in
            guard state.now < deadline else { return nil }
            state.lastID += 1
            state.sleepers[state.lastID] = Sleeper(deadline: deadline, alarm: alarm)
            return state.lastID
        }
        guard let id else { return }
        // The loop ends when `advance(by:)` finishes the stream, or when this task is cancelled.
        for await _ in ringing {}
        state.withLock { $0.sleepers[id] = nil }
        try Task.checkCancellation()
    }

    package struct Instant: InstantProtocol {
        package typealias Duration = Swift.Duration

        /// The time since the clock was made.
        package let offset: Duration

        package func advanced(by duration: Duration) -> Instant {
            Instant(offset: offset + duration)
        }
        package func duration(to other: Instant) -> Duration { other.offset - offset }
        package static func < (left: Instant, right: Instant) -> Bool { left.offset < right.offset }
    }

    private struct Sleeper {
        let deadline: Instant
        let alarm: AsyncStream<Void>.Continuation
    }

    private struct State {
        var wallClockAtStart: Int64
        var now = Instant(offset: .zero)
        var sleepers: [Int: Sleeper] = [:]
        var lastID = 0
        var waits: [Duration] = []
    }
}

extension ContinuousClock.Instant {
    /// An arbitrary instant that never changes, for code that takes the time as an argument.
    package static let fixed = ContinuousClock.now
}
