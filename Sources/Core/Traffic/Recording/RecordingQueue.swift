internal import MetricsModel

/// Decides which recording of one tenant runs the next step of its ``RecordingRound``.
///
/// Times are milliseconds since the Unix epoch.
package struct RecordingQueue: Sendable {
    /// The values that trigger rounds: each recording begins a new round whenever one of these values changes.
    private struct Cause: Equatable {
        var dueHour: Int64 = 0
        /// When the last block that starts before ``RecordingQueue/oldTime(at:)`` was stored.
        var oldBlockAt: Int64 = 0
    }

    private var cause = Cause()
    /// For each recording ID, the value that ``cause`` had when the recording's last round began.
    private var causes: [ByteString: Cause] = [:]
    private var rounds: [(round: RecordingRound, notBefore: Int64)] = []
    private var updatedAt: Int64 = 0

    /// The interval between checks for new blocks, in milliseconds.
    ///
    /// An import counts as finished once it has stored no block for this long.
    private static let pause: Int64 = 30_000
    private static let retryPause: Int64 = 120_000

    package init() {}

    /// The time that separates old from recent samples; a new block triggers a round only if it starts before this
    /// time.
    ///
    /// Recent samples need no extra round, because readers count them from the raw series anyway.
    package static func oldTime(at now: Int64) -> Int64 { now - Slots.day }

    package func needsUpdate(for wanted: [Recording], at now: Int64) -> Bool {
        abs(now - updatedAt) >= Self.pause || wanted.contains { causes[ByteString($0.id)] == nil }
    }

    /// Begins the rounds that are due, and drops those of recordings that are no longer wanted.
    ///
    /// - Parameter oldBlockAt: When the last block that starts before ``oldTime(at:)`` was stored; 0 if there is none.
    package mutating func update(for wanted: [Recording], oldBlockAt: Int64, at now: Int64) {
        // If the clock was set back, begin new rounds. The existing rounds would not run until the clock had caught up
        // with their `notBefore` times.
        if updatedAt - now >= Self.pause { (rounds, causes) = ([], [:]) }
        (updatedAt, cause.dueHour) = (now, RecordingRound.lastDueHour(at: now))
        if now - oldBlockAt >= Self.pause { cause.oldBlockAt = oldBlockAt }
        let ids = Set(wanted.map { ByteString($0.id) })
        causes = causes.filter { ids.contains($0.key) }
        rounds.removeAll { !ids.contains(ByteString($0.round.recording.id)) }
        let running = Set(rounds.map { ByteString($0.round.recording.id) })
        for recording in wanted where !running.contains(ByteString(recording.id)) {
            guard causes.updateValue(cause, forKey: ByteString(recording.id)) != cause else {
                continue
            }
            rounds.append((RecordingRound(recording, oldBlockAt: oldBlockAt, at: now), now))
        }
    }

    package func hasWork(at now: Int64) -> Bool { rounds.contains { $0.notBefore <= now } }

    /// Removes and returns the first round that is ready to run; nil if there is none.
    ///
    /// The caller runs one step of the round, and must then call ``putBack(_:hasFailed:at:)``, even after a failure.
    package mutating func take(at now: Int64) -> RecordingRound? {
        rounds.firstIndex { $0.notBefore <= now }.map { rounds.remove(at: $0).round }
    }

    package mutating func putBack(_ round: RecordingRound, hasFailed: Bool, at now: Int64) {
        var round = round
        // Drop a failed round once the next hour is due. A new round then replaces it, and also sees the blocks that
        // were stored in the meantime.
        if hasFailed, causes[ByteString(round.recording.id)]?.dueHour != cause.dueHour { return }
        if hasFailed { round.shortenStep() }
        if !round.isDone { rounds.append((round, hasFailed ? now + Self.retryPause : now)) }
    }
}
