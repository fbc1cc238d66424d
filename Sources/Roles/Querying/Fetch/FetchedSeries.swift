internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel
internal import PromQL

/// The series that match one selector for one tenant, joined from blocks and ingesters and decoded when they are
/// read.
///
/// Series are sorted by fingerprint, so their order does not depend on which block or ingester holds them.
struct FetchedSeries: SizedSource {
    /// The portion of a series that comes from one block or ingester.
    struct Part {
        let fingerprint: Fingerprint
        /// The index of the source: blocks come first, oldest first, then the pages of ingesters.
        let place: Int32
        let index: Int32

        init(_ fingerprint: Fingerprint, _ place: Int, _ index: Int) {
            self.fingerprint = fingerprint
            self.place = Int32(place)
            self.index = Int32(index)
        }

        static func precedes(_ left: Part, _ right: Part) -> Bool {
            left.fingerprint == right.fingerprint
                ? (left.place, left.index) < (right.place, right.index)
                : left.fingerprint < right.fingerprint
        }
    }

    /// In each block, the matching series.
    var stored: [StoredSelection]
    /// For each block, the times around which samples are read, or nil if all its samples are read.
    ///
    /// The array is empty if all samples of all blocks are read.
    var kept: [KeptTimes?] = []
    /// Whether the query needs sums of samples.
    ///
    /// If it does, samples may be omitted only from series whose sums are free of rounding errors.
    var needsSums = false
    private let recent: SeriesPages
    /// Pointers to the items of the pages in `recent`.
    ///
    /// Pointers are used because threads that read the pages' arrays directly would constantly contend for the same
    /// reference counts. The pointers stay valid, because `recent` retains the arrays and never changes.
    let recentItems: [PackedItems]
    let range: TimeRange
    let oldest: Int64?
    let rules: DeletionRules
    let parts: [Part]
    /// The index in `parts` one past the last part of each series.
    private let ends: [Int]
    private let rename: (@Sendable (Labels) -> Labels)?
    let isCancelled: @Sendable () -> Bool
    /// The account that is charged for long series while they are decoded.
    let memory: MemoryAccount
    /// The approximate number of samples in all ingesters and blocks; see ``SizedSource/size``.
    let size: Int

    /// - Parameters:
    ///   - oldest: Samples before this time are left out; nil keeps all.
    ///   - rules: Which samples are deleted.
    ///   - rename: Changes the labels of each series, for example to add the tenant in a federated query.
    ///   - isCancelled: Checked while a long series is read.
    init(
        stored: [StoredSelection],
        recent: SeriesPages,
        range: TimeRange,
        oldest: Int64? = nil,
        rules: DeletionRules = .none,
        rename: (@Sendable (Labels) -> Labels)? = nil,
        memory: MemoryAccount = .unbounded(),
        isCancelled: @escaping @Sendable () -> Bool = { false }
    ) {
        var parts: [Part] = []
        var size = recent.floatCount + recent.histogramCount * Self.histogramSize
        parts.reserveCapacity(
            stored.reduce(0) { $0 + $1.series.count } + recent.pages.reduce(0) { $0 + $1.count }
        )
        for (place, selection) in stored.enumerated() {
            for (index, series) in selection.series.enumerated() {
                parts.append(Part(series.fingerprint, place, index))
                size += series.floatCount + series.histogramCount * Self.histogramSize
            }
        }
        for (place, page) in recent.pages.enumerated() {
            for (index, fingerprint) in page.fingerprints.enumerated() {
                parts.append(Part(fingerprint, stored.count + place, index))
            }
        }
        parts = Self.sorted(parts)
        var ends: [Int] = []
        for index in parts.indices.dropFirst()
        where parts[index].fingerprint != parts[index - 1].fingerprint {
            ends.append(index)
        }
        if !parts.isEmpty { ends.append(parts.count) }
        self.stored = stored
        self.recent = recent
        recentItems = recent.pages.map { page in page.withItems { $0 } }
        self.range = range
        self.oldest = oldest
        self.rules = rules
        self.parts = parts
        self.ends = ends
        self.rename = rename
        self.isCancelled = isCancelled
        self.memory = memory
        self.size = size
    }

    /// The number of float samples that a native histogram counts as.
    private static let histogramSize = 32

    /// Returns a copy in which the samples from blocks are loaded for only some of the series.
    func loading(
        _ indices: [Int],
        from blocks: BlockReader,
        memory: MemoryAccount,
        check: @escaping @Sendable () throws -> Void
    ) async throws -> FetchedSeries {
        var wanted = [[BlockSeries]](repeating: [], count: stored.count)
        for part in indices.flatMap({ parts[range(of: $0)] }) where Int(part.place) < stored.count {
            wanted[Int(part.place)].append(stored[Int(part.place)].series[Int(part.index)])
        }
        var loaded = self
        loaded.stored = try await blocks.load(stored, wanted, memory: memory, check: check)
        return loaded
    }

    /// The approximate number of samples of a series in blocks, counted as in ``size``.
    func storedSize(at index: Int) -> Int {
        parts[range(of: index)].reduce(0) { size, part in
            guard Int(part.place) < stored.count else { return size }
            let series = stored[Int(part.place)].series[Int(part.index)]
            return size + series.floatCount + series.histogramCount * Self.histogramSize
        }
    }

    /// The position of a series' parts in ``parts``.
    func range(of index: Int) -> Range<Int> {
        (index == 0 ? 0 : ends[index - 1])..<ends[index]
    }

    /// Sorts parts by fingerprint, then by `place` and `index`.
    ///
    /// This is a bucket sort on the first bits of the fingerprints, with about as many buckets as parts. Fingerprints
    /// are evenly distributed, so each bucket gets few parts.
    private static func sorted(_ parts: [Part]) -> [Part] {
        guard parts.count > 1 else { return parts }
        let shift = UInt64(parts.count.leadingZeroBitCount)
        func bucket(_ part: Part) -> Int { Int(part.fingerprint.high >> shift) }
        var ends = [Int](repeating: 0, count: Int(UInt64.max >> shift) + 1)
        for part in parts { ends[bucket(part)] += 1 }
        var total = 0
        for index in ends.indices {
            let count = ends[index]
            ends[index] = total
            total += count
        }
        var sorted = parts
        for part in parts {
            let bucket = bucket(part)
            sorted[ends[bucket]] = part
            ends[bucket] += 1
        }
        var start = 0
        for end in ends {
            if end - start > 1 { sorted[start..<end].sort(by: Part.precedes) }
            start = end
        }
        return sorted
    }

    var count: Int { ends.count }

    /// The labels of a series; they are built on each call if the series is only in blocks.
    func labels(at index: Int) -> Labels {
        let labels = storedLabels(at: index)
        return rename?(labels) ?? labels
    }

    func place(at index: Int) -> UInt64 { parts[ends[index] - 1].fingerprint.high }

    /// The labels before they are renamed.
    func storedLabels(at index: Int) -> Labels {
        switch newest(index) {
        case .recent(let page, let index): recent.pages[page].labels(at: index)
        case .stored(let block, let index): stored[block].series[index].labels
        }
    }

    func withName(at index: Int, _ body: (UnsafeBufferPointer<UInt8>) -> Void) {
        switch newest(index) {
        case .recent(let page, let index): body(recentItems[page].name(at: index))
        case .stored(let block, let index): stored[block].series[index].withName(body)
        }
    }

    func keys(_ projection: LabelProjection) -> any SeriesKeys {
        FetchedKeys(
            series: self,
            projection: projection,
            stored: rename == nil ? stored.map { $0.tables.keys(projection) } : []
        )
    }

    func hasLabels(in names: LabelNameSet) -> Bool {
        stored.contains { $0.tables.hasLabels(in: names) }
            || recentItems.contains { page in
                (0..<page.count).contains { names.containsName(of: page.key(at: $0)) }
            }
    }

    /// Where the newest samples of a series are.
    private enum Place {
        case stored(block: Int, index: Int)
        case recent(page: Int, index: Int)
    }

    private func newest(_ index: Int) -> Place {
        let part = parts[ends[index] - 1]
        let page = Int(part.place) - stored.count
        return page < 0
            ? .stored(block: Int(part.place), index: Int(part.index))
            : .recent(page: page, index: Int(part.index))
    }

    /// Writes the keys of series, keeping only the labels that `projection` selects.
    private struct FetchedKeys: SeriesKeys {
        let series: FetchedSeries
        let projection: LabelProjection
        /// For each block, the writer of the keys of its series; empty if labels are renamed.
        let stored: [BlockSeriesKeys?]

        func append(_ index: Int, to key: inout [UInt8]) {
            guard !projection.isEmpty else { return }
            switch series.newest(index) {
            case .stored(let block, let index) where !stored.isEmpty:
                stored[block]?.append(series.stored[block].series[index], to: &key)
            case .recent(let page, let index) where series.rename == nil:
                projection.project(series.recentItems[page].key(at: index), into: &key)
            default:
                series.labels(at: index).key.withUnsafeBufferPointer {
                    projection.project($0, into: &key)
                }
            }
        }
    }
}
