internal import BlockFormat
internal import ClusterInterface
internal import MetricsModel

/// Divides the bytes of one block among its metrics.
///
/// A block stores labels, values, histograms and start timestamps sorted by metric. So only a metric's first and last
/// page can be shared with neighbouring metrics, and the pages in between belong to that metric alone. To find these
/// first and last pages, it is enough to read the label pages in which a metric begins or ends. No page with samples
/// has to be read.
struct MetricSizes {
    /// The label pages in which a metric begins or ends, in the order in which the block stores them.
    let neededPages: [NeededPage]
    private let block: LocatedBlock
    /// The label pages of each metric.
    private let labelPages: [[NeededPage]]

    private var metrics: [BlockMetric] { block.directory.metrics }

    init(of block: LocatedBlock) {
        self.block = block
        labelPages = block.directory.metrics.map {
            block.selection([LabelMatcher(name: Labels.metricName, equals: $0.name)]).neededPages
        }
        let borders = labelPages.flatMap { $0.prefix(1) + $0.suffix(1) }
        neededPages = Set(borders).sorted { $0.range.lowerBound < $1.range.lowerBound }
    }

    /// The number of bytes that each metric takes in the block; the numbers add up to the size of the block.
    ///
    /// The metrics are in the order of the block's directory.
    ///
    /// - Parameter open: The opened pages that ``neededPages`` lists.
    func sizes(_ open: [OpenPage]) throws(BlockFormatError) -> [Int] {
        let samplePages = try samplePages(of: block.selection([]).series(in: open))
        let series = metrics.map { Double($0.seriesCount) }
        let samples = metrics.map { Double($0.sampleCount) }
        var sizes = metrics.map { _ in 0.0 }
        var offset = 0
        for section in block.directory.sectionSizes {
            let bytes = offset..<offset + section.storedSize
            offset = bytes.upperBound
            switch section.section {
            case .labels: Self.add(labelPages, in: bytes, by: series, to: &sizes)
            case .values, .histograms, .starts:
                Self.add(samplePages, in: bytes, by: samples, to: &sizes)
            case .directory, .digests, .metadata:
                Self.share(Double(bytes.count), by: series, &sizes)
            default: continue
            }
        }
        // Distribute the remaining bytes among the metrics: shared timestamps, exemplars, and all other sections.
        Self.share(max(0, Double(block.record.size) - sizes.reduce(0, +)), by: samples, &sizes)
        return Self.rounded(sizes, toSum: block.record.size)
    }

    /// Returns, for each metric, the pages that hold the samples of the metric's series.
    ///
    /// - Parameter series: The series to consider, sorted by their row in the block.
    private func samplePages(of series: [BlockSeries]) throws(BlockFormatError) -> [[NeededPage]] {
        var pages: [[NeededPage]] = []
        var rest = series[...]
        var endRow = 0
        for metric in metrics {
            endRow += metric.seriesCount
            let own = rest.prefix { $0.row < endRow }
            rest = rest[own.endIndex...]
            pages.append(try BlockSamples(directory: block.directory, series: own).neededPages)
        }
        return pages
    }

    /// Adds each metric's share of a section to the metric's size.
    ///
    /// The bytes between a metric's first and last page belong to that metric alone. A first or last page may be
    /// shared, so its bytes are divided by weight among the metrics that use it.
    private static func add(
        _ pages: [[NeededPage]],
        in section: Range<Int>,
        by weights: [Double],
        to sizes: inout [Double]
    ) {
        var claims: [(metric: Int, page: Range<Int>, weight: Double)] = []
        for (metric, pages) in pages.enumerated() {
            let own = pages.map(\.range).filter { section.contains($0.lowerBound) }
            guard let first = own.first, let last = own.last else { continue }
            let inner = Double(max(0, last.lowerBound - first.upperBound))
            sizes[metric] += inner
            // Estimate how much of the metric's weight falls on its first page and on its last page. On average, the
            // metric fills half of each, and it fills every page in between. `halves` is the metric's total size in
            // half pages, so the first and the last page each get `1 / halves` of the weight.
            let halves = 2 + 4 * inner / Double(max(1, first.count + last.count))
            claims += [first, last].map { (metric, $0, weights[metric] / halves) }
        }
        let totals = Dictionary(claims.map { ($0.page, $0.weight) }, uniquingKeysWith: +)
        for claim in claims where claim.weight > 0 {
            sizes[claim.metric] +=
                Double(claim.page.count) * claim.weight / (totals[claim.page] ?? 1)
        }
    }

    private static func share(_ size: Double, by weights: [Double], _ sizes: inout [Double]) {
        let total = max(1, weights.reduce(0, +))
        for index in sizes.indices { sizes[index] += size * weights[index] / total }
    }

    private static func rounded(_ sizes: [Double], toSum sum: Int) -> [Int] {
        let total = max(1, sizes.reduce(0, +))
        var (passed, given) = (0.0, 0)
        return sizes.map { size in
            passed += size
            let end = Int((passed / total * Double(sum)).rounded())
            defer { given = end }
            return end - given
        }
    }
}

extension LocatedBlock {
    fileprivate func selection(_ matchers: [LabelMatcher]) -> BlockSelection {
        BlockSelection(directory: directory, matchers: matchers, seed: TenantSeed(record.tenant))
    }
}
