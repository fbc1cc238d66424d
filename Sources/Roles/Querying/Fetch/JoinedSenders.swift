internal import MetricsModel
internal import PromQL

/// Wraps a source and merges delta series that differ only in their `__sender__` label into one series.
///
/// `docs/design/deltas.md` explains why the deltas of each sender are stored separately.
struct JoinedSenders: SizedSource, SenderSource {
    private struct Group {
        let fingerprint: Fingerprint
        let labels: Labels
        /// The indexes in `source` of the series that are merged into this one.
        let members: [Int]
    }

    private typealias Point = (time: Int64, start: Int64, value: SampleValue)

    private static let label = LabelNameSet([Labels.sender])

    private let source: any SizedSource
    private let groups: [Group]
    private let memory: MemoryAccount

    /// Whether some selected series have the sender label, and the selector has no matcher on that label.
    static func areNeeded(for source: any SizedSource, _ matchers: [LabelMatcher]) -> Bool {
        source.hasLabels(in: label) && !matchers.contains { $0.name == Labels.sender }
    }

    /// - Parameter source: The series to merge, which must be read from their samples and not from summaries.
    init(
        _ source: any SizedSource,
        of tenant: TenantID,
        memory: MemoryAccount,
        check: () throws -> Void
    ) throws {
        var members: [Labels: [Int]] = [:]
        for index in 0..<source.count {
            try check()
            var labels = source.labels(at: index)
            if labels.areOfDeltas { labels = labels.setting(Labels.sender, to: "") }
            try memory.charge(members[labels] == nil ? labels.key.count + 160 : 16)
            members[labels, default: []].append(index)
        }
        let seed = TenantSeed(tenant)
        groups = members.map {
            Group(fingerprint: Fingerprint(seed: seed, labels: $0), labels: $0, members: $1)
        }
        .sorted { $0.fingerprint < $1.fingerprint }
        (self.source, self.memory) = (source, memory)
    }

    var count: Int { groups.count }

    var size: Int { source.size }

    var seriesCount: Int { source.seriesCount }

    func labels(at index: Int) -> Labels {
        index < count ? groups[index].labels : source.labels(at: index - count)
    }

    func senders(of index: Int) -> [Int] {
        groups[index].members.count > 1 ? groups[index].members.map { count + $0 } : []
    }

    func place(at index: Int) -> UInt64 { groups[index].fingerprint.high }

    func read(_ index: Int, into columns: inout SampleColumns) throws {
        guard index < count else { return try source.read(index - count, into: &columns) }
        let group = groups[index]
        guard group.members.count > 1 else {
            return try source.read(group.members[0], into: &columns)
        }
        let memory = memory.part()
        defer { extendLifetime(memory) }
        var points: [Point] = []
        for member in group.members {
            try source.read(member, into: &columns)
            let histogramSize = columns.histograms.values.reduce(0) {
                $0 + 256 + 12 * $1.elementCount
            }
            try memory.charge(2 * MemoryLayout<Point>.stride * columns.count + histogramSize)
            Self.append(columns, to: &points)
        }
        points.sort { $0.time < $1.time }
        columns.removeAll()
        var rest = points[...]
        while var sum = rest.popFirst() {
            while rest.first?.time == sum.time {
                try Self.add(rest.removeFirst(), to: &sum, of: group.labels)
            }
            switch sum.value {
            case .float(let value):
                columns.append(timestamp: sum.time, value: value, start: sum.start)
            case .histogram(let value):
                columns.histograms.append(timestamp: sum.time, value: value, start: sum.start)
            }
        }
    }

    private static func append(_ floats: SampleColumns, to points: inout [Point]) {
        for (index, time) in floats.timestamps.enumerated() {
            let start = floats.startTimestamps.isEmpty ? 0 : floats.startTimestamps[index]
            points.append((time, start, .float(floats.values[index])))
        }
        let histograms = floats.histograms
        for (index, time) in histograms.timestamps.enumerated() {
            let start = histograms.startTimestamps.isEmpty ? 0 : histograms.startTimestamps[index]
            points.append((time, start, .histogram(histograms.values[index])))
        }
    }

    private static func add(_ point: Point, to sum: inout Point, of labels: Labels) throws {
        guard let value = sum.value.adding(delta: point.value) else {
            throw QueryError.badData(
                "senders of \(labels.name) have samples of different kinds for the time \(sum.time); "
                    + "select them one by one with \(Labels.sender)!=\"\""
            )
        }
        sum.value = value
        if point.start != 0, sum.start == 0 || point.start < sum.start { sum.start = point.start }
    }
}
