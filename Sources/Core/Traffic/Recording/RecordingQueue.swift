package import MetricsModel

/// Decides which recording of one tenant makes the next step; times are milliseconds since the Unix epoch.
package struct RecordingQueue: Sendable {
    package typealias Block = (range: TimeRange, sampleCount: Int, storedAt: Int64)

    /// A recording begins a round whenever one of these changes.
    private struct Cause: Equatable {
        var dueHour: Int64 = 0
        /// When the samples of more than a day ago last changed; readers find newer samples themselves.
        var oldBlockAt: Int64 = 0
    }

    private var cause = Cause()
    /// The cause of the last round of each recording.
    private var causes: [ByteString: Cause] = [:]
    private var rounds: [(round: RecordingRound, notBefore: Int64)] = []
    /// The number of samples in the blocks of each day, and the look that first found it.
    private var days: [Int64: (sampleCount: Int, since: Int64)] = [:]
    private var updatedAt: Int64 = 0

    /// The milliseconds between two looks at the blocks; an import counts as finished if it stores none for so long.
    private static let pause: Int64 = 30_000
    /// A block may become visible so many milliseconds after the time that the store gives it.
    private static let commitTime = 5 * Slots.minute
    private static let retryPause: Int64 = 120_000

    package init() {}

    package func needsUpdate(for wanted: [Recording], at now: Int64) -> Bool {
        abs(now - updatedAt) >= Self.pause || wanted.contains { causes[ByteString($0.id)] == nil }
    }

    /// Begins the rounds that are due, and drops those of recordings that are no longer wanted.
    package mutating func update(
        for wanted: [Recording],
        blocks stored: [Block],
        at now: Int64
    ) {
        (updatedAt, cause.dueHour) = (now, RecordingRound.lastDueHour(at: now))
        let blocks = look(at: stored, now)
        let newest =
            blocks.lazy.filter { $0.range.start < now - Slots.day }.map(\.visibleAt).max() ?? 0
        if now - newest >= Self.pause { cause.oldBlockAt = newest }
        let ids = Set(wanted.map { ByteString($0.id) })
        causes = causes.filter { ids.contains($0.key) }
        rounds.removeAll { !ids.contains(ByteString($0.round.recording.id)) }
        let running = Set(rounds.map { ByteString($0.round.recording.id) })
        for recording in wanted where !running.contains(ByteString(recording.id)) {
            guard causes.updateValue(cause, forKey: ByteString(recording.id)) != cause else {
                continue
            }
            rounds.append((RecordingRound(recording, blocks: blocks, at: now), now))
        }
    }

    package func hasWork(at now: Int64) -> Bool { rounds.contains { $0.notBefore <= now } }

    /// Takes the round whose turn it is; it has to be put back after its step.
    package mutating func take(at now: Int64) -> RecordingRound? {
        rounds.firstIndex { $0.notBefore <= now }.map { rounds.remove(at: $0).round }
    }

    package mutating func putBack(_ round: RecordingRound, hasFailed: Bool, at now: Int64) {
        var round = round
        // The next hour brings a new round, which also knows the blocks that were stored meanwhile.
        if hasFailed, causes[ByteString(round.recording.id)]?.dueHour != cause.dueHour { return }
        if hasFailed { round.shortenStep() }
        if !round.isDone { rounds.append((round, hasFailed ? now + Self.retryPause : now)) }
    }

    /// A merge stores new blocks too, but it brings nothing new if their day has as many samples as before.
    private mutating func look(at blocks: [Block], _ now: Int64) -> [RecordingRound.StoredBlock] {
        let totals: [Int64: Int] = blocks.reduce(into: [:]) {
            $0[$1.range.start / Slots.day, default: 0] += $1.sampleCount
        }
        days = days.filter { totals[$0.key] == $0.value.sampleCount }
        for (day, total) in totals where days[day] == nil { days[day] = (total, now) }
        return blocks.map {
            (
                $0.range,
                min($0.storedAt + Self.commitTime, days[$0.range.start / Slots.day]?.since ?? now)
            )
        }
    }
}
