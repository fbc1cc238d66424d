internal import MetricsModel

/// The days whose source samples may have changed since the recorder last compared them with a recording.
///
/// Changes are detected by the version of a day, which is a hash of the number of source samples in each of the day's
/// blocks. These numbers come from the block directories, so no samples are read. The recorder appends each version
/// that it has checked to the series ``Recording/daysName``.
struct UncheckedDays: Sendable {
    /// The start time and the version of each unchecked day.
    ///
    /// The version is nil if the day's unchecked samples are only in ingesters.
    private(set) var days: [(start: Int64, version: Double?)] = []
    /// The time of the last sample of ``Recording/daysName``.
    private var lastTime = Int64.min

    init() {}

    /// - Parameter memoryEnd: The latest timestamp at which a sample in the ingesters makes its day unchecked.
    init(
        in span: ClosedRange<Int64>,
        inMemoryUntil memoryEnd: Int64,
        _ reader: RecordingReader
    ) async throws {
        let start = span.lowerBound.roundedDown(to: Slots.day)
        // Read from the ingesters before the blocks, so that a sample that is flushed meanwhile is found at least once.
        let inMemory = try await Self.daysInMemory(
            TimeRange(start: span.lowerBound + 1, end: max(span.lowerBound, memoryEnd) + 1),
            reader
        )
        var versions = try await Self.versions(
            in: TimeRange(
                start: start,
                end: span.upperBound.roundedDown(to: Slots.day) + Slots.day
            ),
            reader
        )
        if let first = versions.keys.min() {
            let samples = try await reader.samples(of: Recording.daysName, in: first...1 << 60)
            let checked = Set(samples.values)
            versions = versions.filter { checked.isDisjoint(with: $0.value) }
            lastTime = samples.keys.max() ?? .min
        }
        days = Set(inMemory).union(versions.keys).sorted().map { ($0, versions[$0]?.last) }
    }

    /// For each day, the whole hours that contain its samples.
    ///
    /// A span begins an hour before its day, because a sample at midnight belongs to the hour that ends then.
    var spans: [ClosedRange<Int64>] { days.map { $0.start - Slots.hour...$0.start + Slots.day } }

    /// Removes the days that end at or before `end`, and returns the samples that mark them as checked.
    mutating func markChecked(until end: Int64, at now: Int64) -> SampleColumns {
        let checked = days.prefix { $0.start + Slots.day <= end }
        var samples = SampleColumns()
        for version in checked.compactMap(\.version) {
            lastTime = max(now, lastTime + 1)
            samples.append(timestamp: lastTime, value: version, start: 0)
        }
        days.removeFirst(checked.count)
        return samples
    }

    private static func daysInMemory(
        _ range: TimeRange,
        _ reader: RecordingReader
    ) async throws -> [Int64] {
        guard !range.isEmpty,
            try await reader.storage.hasUnflushedSamples(of: reader.recording.sources, in: range)
        else { return [] }
        let first = range.start.roundedDown(to: Slots.day)
        let middle = max(first + Slots.day, ((first + range.end) / 2).roundedDown(to: Slots.day))
        guard middle < range.end else { return [first] }
        let earlier = try await daysInMemory(TimeRange(start: range.start, end: middle), reader)
        return earlier + (try await daysInMemory(TimeRange(start: middle, end: range.end), reader))
    }

    /// For each day that has blocks with source samples, returns the versions that are accepted as proof that the day
    /// was checked.
    ///
    /// The last version in each list is the day's current version.
    ///
    /// If retention may hide samples of a day, the current version includes a hash of the retention policy. The day is
    /// thus checked again when the policy changes. The version without that hash is accepted too, so that a check from
    /// before the samples were hidden stays valid.
    private static func versions(
        in range: TimeRange,
        _ reader: RecordingReader
    ) async throws -> [Int64: [Double]] {
        let (storage, recording) = (reader.storage, reader.recording)
        var counts: [Int64: [Int]] = [:]
        for block in try await storage.blocks(with: recording.sources, in: range) {
            let times = TimeRange(
                start: max(block.range.start, range.start),
                end: min(block.range.end, range.end)
            )
            for day in stride(
                from: times.start.roundedDown(to: Slots.day),
                to: times.end,
                by: Int(Slots.day)
            ) {
                counts[day, default: []].append(block.sampleCount)
            }
        }
        guard !counts.isEmpty else { return [:] }
        // The version of a day also depends on the deletions that overlap it. If a deletion removes recorded counts,
        // the day therefore becomes unchecked, and its counts are written again.
        let removals = try await storage.removals(
            of: recording.sources
                + [Recording.hoursName, recording.metric].map(recording.selector),
            in: range
        )
        let deleted = removals.deleted
        return counts.reduce(into: [:]) { versions, entry in
            let day = TimeRange(start: entry.key, end: entry.key + Slots.day)
            let numbers =
                [Int(day.start), deleted.count(where: day.overlaps)] + entry.value.sorted()
            versions[day.start] = [hash(numbers)]
            if removals.expiredUntil > day.start {
                versions[day.start]?.append(hash(numbers + [Int(removals.retentionDigest)]))
            }
        }
    }

    private static func hash(_ numbers: [Int]) -> Double {
        numbers.map(\.littleEndian).withUnsafeBytes {
            Double(Fingerprint(seed: TenantSeed(.anonymous), key: $0).low >> 11)
        }
    }
}
