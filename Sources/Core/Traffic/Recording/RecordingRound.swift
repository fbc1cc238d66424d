internal import MetricsModel

/// Brings a ``Recording`` up to date, a few hours at a time.
///
/// A round looks at the hours that have ended since the last round, and at the ``UncheckedDays``. It records an hour if
/// the source series have more samples in it than when the hour was last recorded. Late and imported samples therefore
/// correct a recording, while samples that expire do not change it.
package struct RecordingRound: Sendable {
    package let recording: Recording
    package private(set) var isDone = false
    /// The end of the last hour that the last step has recorded; nil if it has recorded none.
    package private(set) var recordedUntil: Int64?
    private let now: Int64
    /// The whole hours that may be recorded.
    private var bounds: ClosedRange<Int64>
    private let oldBlockAt: Int64
    private var unchecked = UncheckedDays()
    /// The hours that remain to be looked at; nil before the first step.
    private var pending: [ClosedRange<Int64>]?
    /// The changed days before `bounds`, which are not recorded themselves but can affect recorded hours.
    private var earlierDays: ArraySlice<ClosedRange<Int64>> = []
    private var stepLength = 6 * Slots.hour
    private var affected = AffectedHours()
    private var hasSeries = false

    /// The number of source samples below which a step counts as small; after a small step, `stepLength` grows.
    private static let smallStep = 1e6
    /// The maximum expected delay, in milliseconds, between the time at which a block is listed as stored and the time
    /// at which readers can see it.
    private static let commitTime = 5 * Slots.minute
    /// The minimum time in milliseconds for which every round looks back for changed days.
    private static let recentTime = 2 * Slots.day
    /// The usual maximum age of samples in ingesters, in milliseconds.
    ///
    /// A sample that is younger than this does not mark its day as unchecked until the sample has been flushed.
    private static let unflushedTime = 6 * Slots.hour

    /// - Parameter oldBlockAt: When the tenant's last block with samples of more than a day ago was stored.
    package init(_ recording: Recording, oldBlockAt: Int64, at now: Int64) {
        (self.recording, self.oldBlockAt, self.now) = (recording, oldBlockAt, now)
        let end = Self.lastDueHour(at: now)
        bounds = min(end, max(0, now - recording.reach).roundedDown(to: Slots.hour))...end
    }

    /// The end of the latest hour that is due; an hour is recorded 15 minutes after its end.
    static func lastDueHour(at now: Int64) -> Int64 {
        (now - CounterReading.longestPause).roundedDown(to: Slots.hour)
    }

    /// Makes the next step as small as possible, in case the last step failed because it exceeded a limit.
    mutating func shortenStep() { stepLength = Slots.hour }

    package mutating func step(
        in storage: any TrafficStorage,
        write: @escaping TrafficRecorder.Write
    ) async throws {
        let reader = RecordingReader(recording: recording, storage: storage)
        recordedUntil = nil
        if pending == nil { try await begin(reader) }
        let recorder = TrafficRecorder(reader: reader, write: write)
        guard affected.toCorrect.length == 0 else {
            let span = stepSpan(of: affected.toCorrect)
            let hours = try await changedHours(in: span, followsChange: true, reader)
            recordedUntil = try await recorder.record(hours.filter { !$0.hasGrown })
            affected.toCorrect = span.upperBound...affected.toCorrect.upperBound
            return
        }
        guard affected.toCompare.length == 0 else {
            let span = stepSpan(of: affected.toCompare)
            let hours = try await changedHours(in: span, followsRemoval: true, reader)
            recordedUntil = try await recorder.record(hours.filter(\.isProtected))
            affected.toCompare = span.upperBound...affected.toCompare.upperBound
            return
        }
        if let day = earlierDays.first {
            if try await !findAffectedHours(afterEarlier: day, reader) { earlierDays.removeFirst() }
            return
        }
        guard let rest = pending?.first else { return try await finish(reader, write) }
        guard
            let start = try await storage.firstHour(
                of: recording.sources,
                in: rest,
                lookback: recording.lookback
            )
        else {
            pending?.removeFirst()
            return
        }
        let span = stepSpan(of: start...rest.upperBound)
        let hours = try await changedHours(in: span, reader)
        if try await findAffectedHours(
            after: hours,
            of: span,
            pendingUntil: rest.upperBound,
            reader
        ) {
            return
        }
        recordedUntil = try await recorder.record(hours)
        hasSeries = true
        pending?[0] = span.upperBound...rest.upperBound
        if span.upperBound == rest.upperBound { pending?.removeFirst() }
        try await markDays(until: span.upperBound, write)
    }

    private func stepSpan(of span: ClosedRange<Int64>) -> ClosedRange<Int64> {
        span
            .lowerBound...min(
                span.upperBound,
                span.lowerBound.roundedDown(to: stepLength) + stepLength
            )
    }

    /// Looks for later hours that the changes in `span` affect, and returns whether there are any.
    ///
    /// The hours that are found are stored in `affected`, and have to be counted before the changed hours of `span`.
    private mutating func findAffectedHours(
        after hours: [SourceHour],
        of span: ClosedRange<Int64>,
        pendingUntil end: Int64,
        _ reader: RecordingReader
    ) async throws -> Bool {
        if hours.contains(where: { $0.hasGrown && !$0.isProtected }),
            try await affected.findCorrections(after: span, within: bounds, reader)
        {
            return true
        }
        guard hours.contains(where: \.mayHideImport) else { return false }
        // Skip the pending hours with deleted samples. They are protected (see `SourceHour.isProtected`), so the round
        // compares them anyway when it reaches them.
        let removals = try await reader.removals(around: span)
        let removedUntil = removals.deleted.map(\.end).max() ?? .min
        let start = max(span.upperBound, min(end, removedUntil)).roundedDown(to: Slots.hour)
        return try await affected.findComparisons(after: span, from: start, within: bounds, reader)
    }

    /// Looks for recorded hours that are affected by `day`, a changed day before `bounds`, and returns whether there
    /// are any.
    ///
    /// The hours that are found are stored in `affected`, and have to be counted again.
    private mutating func findAffectedHours(
        afterEarlier day: ClosedRange<Int64>,
        _ reader: RecordingReader
    ) async throws -> Bool {
        let removals = try await reader.removals(around: day)
        guard removals.concern(day) else {
            return try await affected.findCorrections(after: day, within: bounds, reader)
        }
        // Skip the day if retention has left less than an hour of its samples. Such a day occurs if the recording
        // expires together with its source series.
        guard removals.keptFrom <= day.upperBound - Slots.hour else { return false }
        return try await affected.findComparisons(
            after: day,
            from: day.upperBound,
            within: bounds,
            reader
        )
    }

    private mutating func begin(_ reader: RecordingReader) async throws {
        var last: Int64?
        for start in [now - 3 * Slots.hour, min(0, now)] where last == nil {
            last = try await reader.samples(of: Recording.roundsName, in: start...now).keys.max()
        }
        var (spans, start) = (Coverage(), bounds.lowerBound)
        spans.add((last.map(Self.lastDueHour) ?? start)...bounds.upperBound)
        if let last, try await !mayHaveOldChanges(since: last, reader) {
            start = min(bounds.upperBound, last - Self.recentTime)
        } else if start > 0,
            let oldest = try await reader.storage.firstHour(
                of: [recording.selector(Recording.hoursName)],
                in: 0...start
            )
        {
            // Extend the bounds to the oldest recorded hour, so that hours older than `recording.reach` are still
            // corrected.
            (start, bounds) = (oldest, oldest...bounds.upperBound)
        }
        if start == bounds.lowerBound { start = min(0, start) }
        unchecked = try await UncheckedDays(
            in: start...bounds.upperBound,
            inMemoryUntil: now - Self.unflushedTime,
            reader
        )
        let earliest = try await reader.earliestTime(inStepsOf: Slots.hour, near: bounds)
        bounds = (earliest...Int64.max).clamped(to: bounds)
        for span in unchecked.spans {
            spans.add(span.lowerBound...span.upperBound + recording.lookback)
        }
        earlierDays = try await changedDaysBeforeBounds(reader)[...]
        (pending, hasSeries) = (spans.spans.map { $0.clamped(to: bounds) }, last != nil)
    }

    /// Returns the unchecked days before `bounds`; empty if no hour within `bounds` is recorded.
    private func changedDaysBeforeBounds(
        _ reader: RecordingReader
    ) async throws -> [ClosedRange<Int64>] {
        let days = unchecked.spans.filter { $0.lowerBound < bounds.lowerBound }
        guard !days.isEmpty,
            try await reader.storage.hasSamples(
                [recording.selector(Recording.hoursName)],
                in: bounds
            )
        else { return [] }
        return days.map { $0.lowerBound...min($0.upperBound, bounds.lowerBound) }
    }

    /// Whether days older than `recentTime` have to be checked for changes; this is true at least once a day.
    private func mayHaveOldChanges(
        since last: Int64,
        _ reader: RecordingReader
    ) async throws -> Bool {
        if oldBlockAt > last - Self.commitTime || last / Slots.day != now / Slots.day {
            return true
        }
        // Check the old days again if a recent time range was deleted. The samples that mark old days as checked have
        // recent timestamps, so that deletion may have removed them.
        return try await !reader.storage.removals(
            of: [recording.selector(Recording.daysName)],
            in: TimeRange(after: last - Self.recentTime...now)
        ).deleted.isEmpty
    }

    private mutating func markDays(until end: Int64, _ write: TrafficRecorder.Write) async throws {
        let samples = unchecked.markChecked(until: end, at: now)
        // If the write conflicts with a sample of another process, a later round checks the day again.
        if !samples.isEmpty { _ = try await write([(labels(of: Recording.daysName), samples)]) }
    }

    private func labels(of metric: String) -> Labels {
        [Labels.metricName: metric, Recording.idLabel: recording.id]
    }

    /// Returns the hours of `span` that have to be counted, and adjusts the length of the next step.
    private mutating func changedHours(
        in span: ClosedRange<Int64>,
        followsChange: Bool = false,
        followsRemoval: Bool = false,
        _ reader: RecordingReader
    ) async throws -> [SourceHour] {
        let hours = try await SourceHour.all(
            in: span.lowerBound - Slots.hour...span.upperBound,
            reader
        )
        let removals = try await reader.removals(around: span)
        let deleted = try await reader.deletedCounts(in: span, besides: removals)
        var (changed, followsChange, followsRemoval) = (
            [SourceHour](), followsChange, followsRemoval
        )
        for (previous, var hour) in zip(hours, hours.dropFirst()) where hour.sampleCount > 0 {
            hour.isProtected =
                hour.mark > 0
                && (hour.hasLostSamples || previous.hasLostSamples
                    || removals.concern(hour.span, hasAllSeries: hour.series == hour.recordedSeries))
            // An hour needs no warning if its samples have merely expired, because recordings are meant to outlive
            // their source samples.
            let lossStart = (hour.hasLostSamples ? hour : previous).span.lowerBound
            hour.needsWarning =
                (hour.isProtected || previous.hasLostSamples)
                && (hour.hasGrown || followsChange || removals.expiredUntil <= lossStart)
            hour.isAtCutoff = removals.hasCutoff(near: hour.span)
            let isDeleted = deleted.contains(where: TimeRange(after: hour.span).overlaps)
            if hour.hasGrown || hour.isProtected || followsChange || isDeleted {
                changed.append(hour)
            } else if followsRemoval {
                hour.isProtected = true
                changed.append(hour)
            }
            if hour.mayHideImport { followsRemoval = true }
            if hour.hasGrown, !hour.isProtected { followsChange = true }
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
        // Write nothing for a tenant without samples, such as a deleted tenant.
        if hasSeries {
            try await markDays(until: .max, write)
            if try await write([
                (labels(of: Recording.roundsName), SampleColumns(timestamps: [now], values: [1]))
            ]),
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
