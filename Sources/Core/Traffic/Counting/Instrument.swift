internal import MetricsModel
internal import PromQL

/// One counter or histogram of one process, with the series of all its buckets and HA replicas.
struct Instrument: Sendable {
    /// The series of one bucket of a classic histogram.
    ///
    /// A counter or a native histogram has a single part, whose bound is infinite.
    struct Part: Sendable {
        let bound: Double
        /// The index in `source` of each HA replica's series.
        var replicas: [Int]
    }

    /// The usual labels by which the replicas of a Prometheus differ.
    static let replicaLabels = ["prometheus_replica", "__replica__", "replica", "receive_replica"]

    let source: any SeriesSource
    let labels: Labels
    /// The parts in ascending order of their bounds, so the last part counts all events.
    private(set) var parts: [Part] = []

    /// The labels that identify the scraped process.
    var target: Labels { labels.keeping(Self.targetLabels) }

    var isOfDeltas: Bool { labels.value(of: "__temporality__") == "delta" }

    static let targetNames = ["__tenant_id__", "cluster", "instance", "job", "namespace", "pod"]
    static let targetLabels = LabelNameSet(targetNames)

    /// Groups the series of a metric into instruments, ignoring `le` and the replica labels.
    static func all(
        in source: any SeriesSource,
        joining replicaLabels: [String] = replicaLabels,
        _ memory: MemoryAccount,
        check: () throws -> Void
    ) throws -> [Instrument] {
        let names = source.keys(LabelProjection(dropping: LabelNameSet(replicaLabels + ["le"])))
        let bounds = source.keys(LabelProjection(keeping: LabelNameSet(["le"])))
        var (instruments, indexes, key) = ([Instrument](), [Fingerprint: Int](), [UInt8]())
        var numbers: [Fingerprint: Double] = [:]
        let seed = TenantSeed(.anonymous)
        func hash(_ keys: any SeriesKeys, _ series: Int) -> Fingerprint {
            key.removeAll(keepingCapacity: true)
            keys.append(series, to: &key)
            return key.withUnsafeBytes { Fingerprint(seed: seed, key: $0) }
        }
        try memory.charge(128 * source.count)
        for series in 0..<source.count {
            if series.isMultiple(of: 256) { try check() }
            let text = hash(bounds, series)
            let bound =
                numbers[text] ?? Labels(unchecked: key).value(of: "le").map { Double($0) ?? .nan }
                ?? .infinity
            numbers[text] = bound
            guard bound >= 0 else { continue }
            let name = hash(names, series)
            let index = indexes[name] ?? instruments.count
            if index == instruments.count {
                try memory.charge(1024 + 4 * key.count)
                indexes[name] = index
                instruments.append(Instrument(source: source, labels: Labels(unchecked: key)))
            }
            instruments[index].add(series, bound: bound)
        }
        return instruments
    }

    /// Adds a series to the part for its bound; series with `le="100"` and `le="100.0"` are merged like HA replicas.
    private mutating func add(_ series: Int, bound: Double) {
        let place = parts.partitioningIndex(where: { $0.bound >= bound })
        if place < parts.count, parts[place].bound == bound {
            parts[place].replicas.append(series)
        } else {
            parts.insert(Part(bound: bound, replicas: [series]), at: place)
        }
    }
}
