public import MetricsModel

/// Counts a head's series per metric and per label set, to enforce the limits on new series.
///
/// Each count is computed when it is first needed, and kept up to date when series are added or removed. A head without
/// such limits counts nothing, and appending samples is not affected.
struct SeriesCounts {
    /// The number of series of each metric, keyed by the number that the label index has for its `__name__` label pair.
    private var metrics: [UInt32: Int] = [:]
    /// The label sets that are counted.
    ///
    /// A series belongs to every set whose labels it has. The empty set counts the series that belong to no other set.
    private var sets: [Labels] = []
    /// Number of series in each set.
    private var setCounts: [Int] = []

    var isEmpty: Bool { metrics.isEmpty && sets.isEmpty }

    func metric(_ pair: UInt32) -> Int? { metrics[pair] }

    mutating func startMetric(_ pair: UInt32, at count: Int) { metrics[pair] = count }

    /// Clears the counts per metric, because they are keyed by label pair number and a rebuild of the label index
    /// renumbers the pairs.
    mutating func forgetMetrics() { metrics = [:] }

    func areCounted(_ wanted: [Labels]) -> Bool { sets == wanted }

    mutating func startSets(_ sets: [Labels], at counts: [Int]) {
        self.sets = sets
        setCounts = counts
    }

    func count(ofSet index: Int) -> Int { setCounts[index] }

    /// Updates the counts for a series that was added or removed.
    ///
    /// - Parameters:
    ///   - step: 1 if the series was added, −1 if it was removed.
    ///   - metric: The number of the series' `__name__` label pair in the label index; nil if it has no such label.
    mutating func change(by step: Int, metric: UInt32?, key: UnsafeBufferPointer<UInt8>) {
        if let metric, let count = metrics[metric] { metrics[metric] = count + step }
        guard !sets.isEmpty else { return }
        Self.visit(sets, of: key) { setCounts[$0] += step }
    }

    /// Calls the body with the index of each set that a series belongs to.
    static func visit(_ sets: [Labels], of key: UnsafeBufferPointer<UInt8>, _ body: (Int) -> Void) {
        var belongs = false
        for (index, set) in sets.enumerated() where !set.isEmpty {
            guard set.key.withUnsafeBufferPointer({ has(key, all: $0) }) else { continue }
            belongs = true
            body(index)
        }
        guard !belongs else { return }
        for (index, set) in sets.enumerated() where set.isEmpty { body(index) }
    }

    /// Whether `key` contains all labels of `wanted`; both are sorted by label name.
    private static func has(
        _ key: UnsafeBufferPointer<UInt8>,
        all wanted: UnsafeBufferPointer<UInt8>
    ) -> Bool {
        var labels = LabelCursor(key)
        var others = LabelCursor(wanted)
        while let (name, value) = others.next() {
            var found = false
            while !found, let (candidate, candidateValue) = labels.next() {
                let order = compareBytes(candidate, name)
                guard order <= 0 else { return false }
                guard order == 0 else { continue }
                guard compareBytes(candidateValue, value) == 0 else { return false }
                found = true
            }
            guard found else { return false }
        }
        return true
    }
}

/// Counts of series by labels.
///
/// The first call walks over the postings; later calls are cheap.
extension Head {
    /// The number of series in memory that have the same metric name as the series key `key`; 0 if the key has no
    /// metric name.
    public mutating func seriesCount(ofMetricIn key: UnsafeBufferPointer<UInt8>) -> Int {
        guard let pair = labelIndex.metricPair(of: key) else { return 0 }
        if let count = seriesCounts.metric(pair) { return count }
        var count = 0
        labelIndex.pairs.visitSerials(with: pair) { serial in
            if labelIndex.number(of: serial) != nil { count += 1 }
            return true
        }
        seriesCounts.startMetric(pair, at: count)
        return count
    }

    /// Calls the body with each label set that a series belongs to, and with the number of series in memory in that
    /// set.
    ///
    /// A series belongs to a set if it has all labels of the set. It belongs to the empty set if it belongs to no other
    /// set.
    ///
    /// - Parameter sets: The label sets to count. If they differ from the sets of the last call, all series are counted
    ///   again.
    public mutating func visitSets(
        _ sets: [Labels],
        of key: UnsafeBufferPointer<UInt8>,
        _ body: (_ set: Int, _ count: Int) -> Void
    ) {
        if !seriesCounts.areCounted(sets) {
            seriesCounts.startSets(sets, at: labelIndex.counts(of: sets))
        }
        SeriesCounts.visit(sets, of: key) { body($0, seriesCounts.count(ofSet: $0)) }
    }

    /// Updates the series counts for the series with this key.
    ///
    /// - Parameter step: 1 if the series was just added, −1 if it is about to be removed.
    mutating func noteSeries(_ step: Int, key: UnsafeBufferPointer<UInt8>) {
        seriesCounts.change(by: step, metric: labelIndex.metricPair(of: key), key: key)
    }
}

extension LabelIndex {
    /// The pair number of the key's `__name__` label; nil if the key has none or the index does not contain the pair.
    fileprivate func metricPair(of key: UnsafeBufferPointer<UInt8>) -> UInt32? {
        guard let name = name(Labels.metricName) else { return nil }
        let symbol = pairs.names[Int(name)].symbol
        return symbols.withBytes(of: symbol) { wanted in
            var cursor = LabelCursor(key)
            while let (candidate, value) = cursor.next() {
                guard compareBytes(candidate, wanted) == 0 else { continue }
                return symbols.find(value).flatMap { pairs.pair(name: name, value: $0) }
            }
            return nil
        }
    }

    /// How many live series belong to each set.
    fileprivate func counts(of sets: [Labels]) -> [Int] {
        var counts = [Int](repeating: 0, count: sets.count)
        var belongs = [Bool](repeating: false, count: serialCount)
        for (index, set) in sets.enumerated() where !set.isEmpty {
            visitSeries(with: set) { serial in
                counts[index] += 1
                belongs[Int(serial)] = true
            }
        }
        guard sets.contains(where: \.isEmpty) else { return counts }
        var rest = 0
        for serial in 0..<UInt32(serialCount)
        where !belongs[Int(serial)] && number(of: serial) != nil { rest += 1 }
        for (index, set) in sets.enumerated() where set.isEmpty { counts[index] = rest }
        return counts
    }

    /// Calls the body with each live series that has all the given labels; `labels` must not be empty.
    private func visitSeries(with labels: Labels, _ body: (UInt32) -> Void) {
        var wanted: [UInt32] = []
        for label in labels.pairs {
            guard let name = name(label.name), let pair = pair(name: name, value: label.value)
            else { return }
            wanted.append(pair)
        }
        let rarest = wanted.min { pairs.serialCount(with: $0) < pairs.serialCount(with: $1) }
        guard let rarest else { return }
        pairs.visitSerials(with: rarest) { serial in
            guard number(of: serial) != nil else { return true }
            var found = 0
            visitPairs(of: serial) { if wanted.contains($0) { found += 1 } }
            if found == wanted.count { body(serial) }
            return true
        }
    }
}
