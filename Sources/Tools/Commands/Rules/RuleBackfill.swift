internal import ClusterInterface
internal import Foundation
internal import MetricsModel
internal import QueryClient
internal import RemoteWrite
internal import Ruling

/// Evaluates recording rules over a past time range and writes the results.
///
/// The backfill processes one time window at a time, so its memory use does not grow with the range. Within a window, a
/// rule that reads the results of other rules runs after those rules.
struct RuleBackfill {
    fileprivate struct Recording {
        var rule: Rule
        var schedule: EvaluationSchedule
        /// The group's `query_offset` in milliseconds; each query runs at the evaluation time minus this offset.
        var queryOffset: Int64
        /// The maximum number of series per evaluation; 0 for no limit.
        var limit: Int
        /// The tenant's pending deletion requests.
        var deletions: DeletionRules
        /// The series that the rule produced in the latest evaluation so far.
        ///
        /// If one of these series is missing from the next evaluation, it gets a staleness marker.
        var open: Set<Labels> = []
        var writtenCount = 0
        /// The number of samples that were not written because the server already had another value at their time.
        var keptCount = 0
        /// The number of samples that were not written because the server had a result less than one interval earlier.
        var skippedCount = 0
        /// The distinct warnings of the rule's queries, up to `maximumWarnings`.
        var warnings: [String] = []
        var hasMoreWarnings = false
    }

    /// The default evaluation interval, in milliseconds.
    ///
    /// It applies if neither the rule file nor a matching group on the server specifies an interval.
    private static let standardInterval: Int64 = 60_000
    /// The minimum length, in milliseconds, of the time windows into which the backfill is divided.
    private static let shortestWindow: Int64 = 2 * 3_600_000
    /// A write request is sent once it has at least this many samples.
    fileprivate static let requestSize = 20_000
    /// The maximum number of distinct warnings that are shown for each rule.
    fileprivate static let maximumWarnings = 20
    /// The rejection reason that the backfill tolerates.
    ///
    /// The server gives this reason if a series already has a different value at a sample's timestamp.
    fileprivate static let harmless = "new-value-for-timestamp"

    private var recordings: [Recording]

    /// - Parameters:
    ///   - fileName: The name of the rule file. It is needed because a server derives a group's evaluation times from
    ///     the names of the file and the group.
    ///   - known: The groups that the server evaluates.
    ///   - deletions: The tenant's pending deletion requests.
    init(
        _ parts: [RuleFile.Part],
        fileName: String,
        known: [SeriesServer.RuleGroup],
        deletions: DeletionRules
    ) throws {
        let stem = URL(fileURLWithPath: fileName).deletingPathExtension().lastPathComponent
        let groups = parts.flatMap { part in part.documents.map { (part.namespace, $0.group) } }
        if groups.contains(where: { $1.objective != nil }) {
            RulesCommand.warn("objectives are skipped, because the server counts their past itself")
        }
        let recordings = groups.filter { $1.objective == nil }.flatMap { namespace, group in
            let names = namespace.map { [$0] } ?? [fileName, stem]
            let twin = known.first {
                $0.name.hasSameBytes(as: group.name) && names.contains(bytesOf: $0.file)
            }
            let interval = group.interval ?? twin.map { Int64($0.interval * 1000) }
            let schedule = EvaluationSchedule(
                interval: max(1, interval ?? Self.standardInterval),
                namespace: twin?.file ?? namespace ?? stem,
                group: group.name
            )
            return group.rules.filter { $0.kind == .recording }.map { rule in
                Recording(
                    rule: rule,
                    schedule: schedule,
                    queryOffset: group.queryOffset ?? 0,
                    limit: max(0, group.limit),
                    deletions: deletions
                )
            }
        }
        guard !recordings.isEmpty else {
            throw CommandFailure("\(fileName) has no recording rules")
        }
        if let invalid = recordings.first(where: { !$0.rule.hasRecordableResult }) {
            throw invalid.failure("result is not a vector or scalar")
        }
        self.recordings = try RecordingOrder(recordings.map(\.rule)).positions.map {
            recordings[$0]
        }
    }

    /// A summary of the backfill, with one line of text for each rule.
    var summary: [String] {
        recordings.map { recording in
            let (kept, skipped) = (recording.keptCount, recording.skippedCount)
            return "\(recording.rule.name): samples: \(recording.writtenCount)"
                + (kept > 0 ? ", there before with another value: \(kept)" : "")
                + (skipped > 0 ? ", there before with another timestamp: \(skipped)" : "")
        }
    }

    /// The warnings of the queries so far, each with the name of its rule.
    var warnings: [String] {
        recordings.flatMap { recording in
            let rest = recording.hasMoreWarnings ? ["further warnings are not shown"] : []
            return (recording.warnings + rest).map { "\(recording.rule.name): \($0)" }
        }
    }

    /// - Parameters:
    ///   - start: The first evaluation time, in milliseconds since the Unix epoch.
    ///   - onProgress: Called with the time up to which everything is written.
    mutating func run(
        from start: Int64,
        through end: Int64,
        on server: SeriesServer,
        onProgress: (Int64) -> Void
    ) async throws {
        let window = max(Self.shortestWindow, recordings.map(\.schedule.interval).max() ?? 0)
        var next = start
        while next <= end {
            onProgress(next)
            let last = min(end, next + window - 1)
            for index in recordings.indices {
                let schedule = recordings[index].schedule
                let first = schedule.latest(at: next - 1) + schedule.interval
                guard first <= last else { continue }
                guard recordings[index].rule.needsInstantQueries else {
                    let latest = schedule.latest(at: last)
                    try await recordings[index].fill(from: first, through: latest, on: server)
                    continue
                }
                for time in stride(from: first, through: last, by: Int(schedule.interval)) {
                    try await recordings[index].fill(from: time, through: time, on: server)
                }
            }
            next = last + 1
        }
        onProgress(end)
    }
}

extension RuleBackfill.Recording {
    /// Evaluates the rule from `first` through `last`, and writes the results.
    ///
    /// If the server rejects the range as too large, each half is processed separately.
    fileprivate mutating func fill(
        from first: Int64,
        through last: Int64,
        on server: SeriesServer
    ) async throws {
        do {
            let (series, warnings) = try await server.evaluate(
                rule.expression,
                from: first - queryOffset,
                through: last - queryOffset,
                step: schedule.interval
            )
            note(warnings)
            let times = first - queryOffset...last - queryOffset
            // Query the stored results before `samples(of:_:)` changes `open`. This query can also throw `TooLarge`,
            // and the retry with half the range then needs the unchanged `open`.
            let stored = try await StoredResults(
                of: rule,
                interval: schedule.interval,
                in: times,
                on: server
            )
            let samples = try samples(of: series, times)
            try checkDeletions(samples)
            let missing = skip(stored, in: samples)
            try await write(missing, on: server)
        } catch is SeriesServer.TooLarge where first < last {
            let half = (last - first) / schedule.interval / 2 * schedule.interval
            try await fill(from: first, through: first + half, on: server)
            try await fill(from: first + half + schedule.interval, through: last, on: server)
        }
    }

    private mutating func note(_ new: [String]) {
        for warning in new where !warnings.contains(warning) {
            if warnings.count < RuleBackfill.maximumWarnings {
                warnings.append(warning)
            } else {
                hasMoreWarnings = true
            }
        }
    }

    /// The samples to write, with staleness markers where a series ends.
    private mutating func samples(
        of results: [SeriesServer.Series],
        _ times: ClosedRange<Int64>
    ) throws -> [(Labels, [Sample])] {
        var values: [Labels: [Sample]] = [:]
        for result in results {
            guard !result.hasHistograms else {
                throw failure("its results are native histograms, which the query API rounds")
            }
            let labels = rule.recordedLabels(of: result.labels)
            values[labels, default: []] += zip(result.timestamps, result.values).map {
                Sample(timestamp: $0, value: $1)
            }
        }
        try checkLimit(values)
        for labels in open where values[labels] == nil { values[labels] = [] }
        var series: [(Labels, [Sample])] = []
        for (labels, samples) in values {
            let samples = samples.sorted { $0.timestamp < $1.timestamp }
            var output: [Sample] = []
            // `previous` is the time of the series' previous sample. If the series continues from the last range, that
            // sample is one interval before this range.
            var previous = open.contains(labels) ? times.lowerBound - schedule.interval : nil
            for sample in samples {
                if sample.timestamp == previous {
                    throw failure(
                        "vector contains metrics with the same labelset after applying rule labels"
                    )
                }
                endSeries(after: previous, before: sample.timestamp, &output)
                output.append(sample)
                previous = sample.timestamp
            }
            endSeries(after: previous, before: times.upperBound + schedule.interval, &output)
            if samples.last?.timestamp == times.upperBound {
                open.insert(labels)
            } else {
                open.remove(labels)
            }
            if !output.isEmpty { series.append((labels, output)) }
        }
        return series
    }

    /// Adds a staleness marker one interval after a series' sample at `last`, if that time is before `next`.
    private func endSeries(after last: Int64?, before next: Int64, _ output: inout [Sample]) {
        guard let last, last + schedule.interval < next else { return }
        output.append(Sample(timestamp: last + schedule.interval, value: StaleMarker.value))
    }

    private func checkLimit(_ values: [Labels: [Sample]]) throws {
        guard limit > 0, values.count > limit else { return }
        var counts: [Int64: Int] = [:]
        for sample in values.values.joined() { counts[sample.timestamp, default: 0] += 1 }
        if let most = counts.values.max(), most > limit {
            throw failure("exceeded limit of \(limit) with \(most) series")
        }
    }

    /// Fails if a pending deletion request covers one of the samples, which the server would accept and then delete.
    private func checkDeletions(_ series: [(Labels, [Sample])]) throws {
        for (labels, samples) in series {
            for (number, range) in deletions.orders(on: labels, in: .memory)
            where samples.contains(where: { range.contains($0.timestamp) }) {
                throw failure(
                    "deletion request \(number) is pending, and would delete the results too\n"
                        + "Try again after the next run of the compactors (compactor.interval)."
                )
            }
        }
    }

    /// Returns the samples that have no stored result less than one interval before them, and counts the others.
    private mutating func skip(
        _ stored: StoredResults,
        in series: [(Labels, [Sample])]
    ) -> [(Labels, [Sample])] {
        series.compactMap { labels, samples in
            let missing = stored.missing(samples, of: labels)
            skippedCount += samples.count - missing.count
            return missing.isEmpty ? nil : (labels, missing)
        }
    }

    private mutating func write(
        _ series: [(Labels, [Sample])],
        on server: SeriesServer
    ) async throws {
        var request = WriteRequestEncoder()
        var count = 0
        for (labels, samples) in series {
            // A series need not be split across requests, because it holds the samples of only one window and so stays
            // small.
            request.add(labels, samples)
            count += samples.count
            if count >= RuleBackfill.requestSize {
                try await write(request, count, on: server)
                request = WriteRequestEncoder()
                count = 0
            }
        }
        if count > 0 { try await write(request, count, on: server) }
    }

    private mutating func write(
        _ request: WriteRequestEncoder,
        _ count: Int,
        on server: SeriesServer
    ) async throws {
        let answer = try await server.write(request.compressed())
        let kept = answer.refused[RuleBackfill.harmless] ?? 0
        let refused = answer.refused.values.reduce(0, +)
        guard refused == kept else { throw failure(Self.advice(answer)) }
        writtenCount += count - kept
        keptCount += kept
    }

    /// The server's error message, plus advice if it rejected samples as too old.
    private static func advice(_ answer: SeriesServer.WriteAnswer) -> String {
        let isTooOld = ["sample-out-of-order", "sample-too-old"].contains {
            answer.refused[$0] != nil
        }
        return answer.text
            + (isTooOld
                ? "\nSet limits.lateWindow for this tenant to more than the age of --start, and try again."
                : "")
    }

    fileprivate func failure(_ reason: String) -> CommandFailure {
        CommandFailure("\(rule.name): \(reason)")
    }
}
