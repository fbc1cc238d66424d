internal import ClusterInterface
internal import ClusterMembership

/// One process with a wall clock of its own.
///
/// A running task cannot be stopped from outside. So a dead process gets no answers and its messages are lost; what
/// its tasks still do in memory has no effect.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
final class SimulatedProcess: ProcessClock, @unchecked Sendable {
    let name: String
    let simulator: Simulator
    private(set) var isAlive = true
    /// How far its wall clock is ahead of the right time, in milliseconds.
    var clockError: Int64
    /// The longest extra delay of each message to or from it.
    var slowness = Duration.zero
    /// Until when it gets no time to run, in microseconds since the start of the simulation.
    var pausedUntil: Int64 = 0
    /// Whether each wait of 250 ms or more is extended to at least a second.
    ///
    /// Most events of a run are timer ticks of idle services, so coarse timers halve the real time that a run takes.
    var hasCoarseTimers = false
    /// The bucket from which this process's database client reads moved blocks.
    var bucket: (any ObjectStore)?
    /// The term of the database's server that has answered last.
    private(set) var databaseTerm: String?
    private var databaseTermSeenAt = 0
    /// When it started, in microseconds since the start of the simulation.
    let startedAt: Int64
    private var onEnd: [() -> Void] = []

    init(_ name: String, clockError: Int64, in simulator: Simulator) {
        self.name = name
        self.clockError = clockError
        self.simulator = simulator
        startedAt = simulator.now
    }

    /// Milliseconds since the Unix epoch, by the clock of this process.
    var wallClock: Int64 { simulator.wallClock + clockError }

    /// Milliseconds since its start, by a clock that does not go back.
    var uptime: Int64 { (simulator.now - startedAt) / 1000 }

    /// Records the term of a database response, unless a newer response has already arrived.
    ///
    /// - Parameter step: The ``Simulator/stepCount`` at which the database server answered. A delayed response of the
    ///   previous server may arrive after a response of the current one.
    func noteDatabaseTerm(_ term: String, at step: Int) {
        if step >= databaseTermSeenAt { (databaseTerm, databaseTermSeenAt) = (term, step) }
    }

    func kill() {
        guard isAlive else { return }
        isAlive = false
        for action in onEnd { action() }
        onEnd = []
        bucket = nil
    }

    /// Calls the closure when the process ends.
    func atEnd(_ action: @escaping () -> Void) { onEnd.append(action) }

    func spawn(_ body: @escaping @Sendable () async -> Void) { simulator.spawn(body) }

    /// - Throws: `CancellationError` if the task is cancelled or the process is dead.
    func sleep(_ duration: Duration) async throws {
        let isStretched = hasCoarseTimers && duration >= .milliseconds(250)
        try await simulator.sleep(isStretched ? max(duration, .seconds(1)) : duration)
        try await resume()
    }

    /// Waits until the process is no longer paused.
    ///
    /// - Throws: `CancellationError` if the task is cancelled or the process is dead.
    func resume() async throws {
        while pausedUntil > simulator.now {
            try await simulator.sleep(.microseconds(pausedUntil - simulator.now))
        }
        guard isAlive else { throw CancellationError() }
    }

    func random(in range: ClosedRange<Double>) -> Double { simulator.chance.fraction(in: range) }

    /// Repeats something as long as the process lives.
    func repeatedly(
        every interval: ClosedRange<Int64>,
        _ body: @escaping @Sendable () async -> Void
    ) {
        spawn { [self] in
            while (try? await sleep(simulator.chance.milliseconds(interval))) != nil {
                await body()
            }
        }
    }

    func note(_ text: String) { simulator.trace.note("\(name): \(text)", at: simulator.now) }
}
