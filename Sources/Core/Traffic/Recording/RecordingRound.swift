package import MetricsModel

/// Brings a ``Recording`` up to date, a few hours at a time.
///
/// A round looks at the hours that have ended since the last round, and at those of the blocks that were stored since. It
/// records each hour whose sources have more samples than when it was last recorded. So late and imported samples correct a
/// recording, and retention does not.
package struct RecordingRound: Sendable {
    /// The range of a block, and a time since which reads have found all its samples.
    package typealias StoredBlock = (range: TimeRange, visibleAt: Int64)

    package let recording: Recording
    package private(set) var isDone = false
    /// The end of the last hour that the last step has recorded; nil if it has recorded none.
    package private(set) var recordedUntil: Int64?
    private let now: Int64
    /// The whole hours that may be recorded.
    private let bounds: ClosedRange<Int64>
    private let blocks: [StoredBlock]
    /// The hours that remain to be looked at; nil before the first step.
    private var pending: [ClosedRange<Int64>]?
    private var stepLength = 6 * Slots.hour
    /// Whether the last hour with samples has got new ones; the next one may have counted their events after a pause.
    private var followsChange = false
    private var hasSeries = false

    /// Steps grow while their sources have fewer samples.
    private static let smallStep = 1e6

    /// - Parameter blocks: All blocks of the tenant at `now`.
    package init(_ recording: Recording, blocks: [StoredBlock], at now: Int64) {
        (self.recording, self.blocks, self.now) = (recording, blocks, now)
        let end = Self.lastDueHour(at: now)
        bounds = min(end, max(0, now - recording.reach).roundedDown(to: Slots.hour))...end
    }

    /// An hour is recorded a quarter of an hour after its end.
    static func lastDueHour(at now: Int64) -> Int64 {
        (now - CounterReading.longestPause).roundedDown(to: Slots.hour)
    }

    /// Makes the next step as small as possible, in case the last one has failed at a limit.
    mutating func shortenStep() { stepLength = Slots.hour }

    package mutating func step(
        in storage: any TrafficStorage,
        write: @escaping TrafficRecorder.Write
    ) async throws {
        let reader = RecordingReader(recording: recording, storage: storage)
        recordedUntil = nil
        if pending == nil { try await begin(reader) }
        guard let span = pending?.first else { return try await finish(reader, write) }
        guard let start = try await storage.firstHour(of: recording.sources, in: span) else {
            pending?.removeFirst()
            return
        }
        let end = min(span.upperBound, start.roundedDown(to: stepLength) + stepLength)
        let hours = try await changedHours(in: start...end, reader)
        recordedUntil = try await TrafficRecorder(reader: reader, write: write).record(hours)
        hasSeries = true
        var rest = Coverage()
        rest.add(
            end...max(
                span.upperBound,
                followsChange ? min(bounds.upperBound, end + Slots.day) : end
            )
        )
        for later in pending?.dropFirst() ?? [] { rest.add(later) }
        pending = rest.spans.filter { $0.length > 0 }
    }

    private mutating func begin(_ reader: RecordingReader) async throws {
        var last: Int64?
        for start in [now - 3 * Slots.hour, min(0, now)] where last == nil {
            last = try await reader.samples(of: Recording.roundsName, in: start...now).keys.max()
        }
        guard let last else {
            pending = [bounds]
            return
        }
        var spans = Coverage()
        spans.add(Self.lastDueHour(at: last)...bounds.upperBound)
        for (range, visibleAt) in blocks where visibleAt > last && !range.isEmpty {
            let span = (range.start...range.end).clamped(to: bounds)
            spans.add(
                (span.lowerBound - 1).roundedDown(to: Slots.hour)...(span.upperBound - 1)
                    .roundedDown(to: Slots.hour) + Slots.hour
            )
        }
        (pending, hasSeries) = (spans.spans.map { $0.clamped(to: bounds) }, true)
    }

    /// The hours that have to be counted.
    private mutating func changedHours(
        in span: ClosedRange<Int64>,
        _ reader: RecordingReader
    ) async throws -> [SourceHour] {
        let hours = try await SourceHour.all(
            in: span.lowerBound - Slots.hour...span.upperBound,
            reader
        )
        let removals = try await reader.removals(around: span)
        var changed: [SourceHour] = []
        for (previous, var hour) in zip(hours, hours.dropFirst()) where hour.sampleCount > 0 {
            hour.isProtected =
                hour.mark > 0
                && (hour.hasLostSamples || previous.hasLostSamples || removals.concern(hour.span))
            // That the retention removes samples is what recordings are for.
            hour.needsWarning =
                (hour.isProtected || previous.hasLostSamples)
                && (hour.hasGrown || followsChange || removals.expiredUntil <= previous.end)
            if hour.hasGrown || hour.hasLostSamples || followsChange { changed.append(hour) }
            followsChange = hour.hasGrown && !hour.isProtected
        }
        let isSmall =
            (hours.map(\.sampleCount).max() ?? 0) * Double(stepLength / Slots.hour) < Self.smallStep
        stepLength = isSmall ? min(4 * stepLength, 4 * Slots.day) : min(stepLength, 6 * Slots.hour)
        return changed
    }

    private mutating func finish(
        _ reader: RecordingReader,
        _ write: TrafficRecorder.Write
    ) async throws {
        // A tenant without samples, such as a deleted one, must not get any.
        if hasSeries {
            let labels: Labels = [
                Labels.metricName: Recording.roundsName, Recording.idLabel: recording.id,
            ]
            if try await write([(labels, SampleColumns(timestamps: [now], values: [1]))]),
                try await reader.samples(of: Recording.roundsName, in: now - 1...now).isEmpty
            {
                throw TrafficError(
                    "the recordings cannot be read back; check that no relabelling, retention or deletion removes engram:recorded:*"
                )
            }
        }
        isDone = true
    }
}
