internal import ChunkCoding
public import MetricsModel

/// The series that one or more ingesters return for a query.
public struct SeriesPages: Sendable {
    /// The pages; the items of each are sorted by fingerprint, and were either validated or packed in this process.
    public private(set) var pages: [PackedSeries] = []
    /// The number of float samples in all pages; histograms are counted separately.
    public private(set) var floatCount = 0
    public private(set) var histogramCount = 0

    public init() {}

    /// Wraps pages whose samples are already counted.
    public init(pages: [PackedSeries], floatCount: Int, histogramCount: Int) {
        self.pages = pages
        self.floatCount = floatCount
        self.histogramCount = histogramCount
    }

    /// Packs series into one page.
    public init(_ series: [SelectedSeries], seed: TenantSeed) {
        let order = series.map { (Fingerprint(seed: seed, labels: $0.labels), $0) }
            .sorted { $0.0 < $1.0 }
        var page = PackedSeries()
        for (fingerprint, series) in order { page.append(fingerprint, series) }
        append(page)
    }

    public init(_ pages: [PackedSeries]) {
        for page in pages { append(page) }
    }

    /// Approximate bytes in memory.
    public var size: Int { pages.reduce(0) { $0 + $1.size } }

    /// Adds a page and counts its samples.
    public mutating func append(_ page: PackedSeries) {
        pages.append(page)
        page.withItems { items in
            for index in 0..<items.count {
                guard var cursor = try? items.chunks(at: index) else { continue }
                while let chunk = (try? items.next(&cursor)) ?? nil {
                    if items.view(of: chunk).kind == .histograms {
                        histogramCount += chunk.count
                    } else {
                        floatCount += chunk.count
                    }
                }
            }
        }
    }

    public mutating func append(_ other: SeriesPages) {
        pages += other.pages
        floatCount += other.floatCount
        histogramCount += other.histogramCount
    }
}
