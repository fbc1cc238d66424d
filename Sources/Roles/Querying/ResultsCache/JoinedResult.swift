internal import MetricsModel
internal import PromQL

/// Joins the results of consecutive parts of a range query.
struct JoinedResult {
    private var series: [QueryResult.ResultSeries] = []
    /// The index in `series` for each label set; nil as long as all parts have their series in the same positions.
    private var indexByLabels: [Labels: Int]?
    private var warnings: [ByteString] = []
    private var infos: [ByteString] = []
    /// The info annotations whose text contains numbers that depend on the evaluated steps.
    ///
    /// The key is the annotation's text without these numbers, and only the latest annotation is kept for each key.
    private var infosWithNumbers: [ByteString: String] = [:]
    /// Whether two parts have different info annotations.
    ///
    /// Only the annotations without step-dependent numbers are compared. A part that has no such annotations is
    /// skipped.
    private var infosDiffer = false
    /// Whether some part has info annotations that are known to come from steps of this query.
    private var hasOwnInfos = false
    private var statistics = QueryStatistics()
    /// The number of float and histogram points in all series.
    private(set) var pointCount = 0
    /// The approximate number of bytes of all series.
    private var size = 0

    /// Checks the number of points against the limit, and charges their memory.
    ///
    /// - Parameter memory: An account for this result alone.
    @inline(never)  // Swift 6.3 crashes when it optimises both errors inside an async function.
    func check(maximumCount: Int, _ memory: MemoryAccount) throws {
        guard pointCount <= maximumCount else {
            throw QueryError.evaluation(.tooManySamples(limit: maximumCount))
        }
        try memory.charge(size + 256 * series.count - memory.current)
    }

    /// Adds the result of a later part.
    mutating func add(_ result: QueryResult) {
        statistics.add(result.statistics)
        for text in result.warnings.map({ ByteString($0) }) where !warnings.contains(text) {
            warnings.append(text)
        }
        add(infos: result.infos, areOwn: true)
        if case .matrix(let part) = result.value { add(part) }
    }

    /// Adds the cached result of a later part.
    ///
    /// The statistics stay unchanged, because no samples were read for a cached result.
    ///
    /// - Parameter steps: The first and the last step of the whole query.
    mutating func add(_ result: PartialResult, within steps: ClosedRange<Int64>) {
        add(infos: result.infos, areOwn: steps.contains(result.evaluated))
        add(result.series)
    }

    private mutating func add(infos all: [String], areOwn: Bool) {
        var infos: [ByteString] = []
        for text in all {
            if let subject = QueryResult.subject(ofInfoWithNumbers: text) {
                infosWithNumbers[bytesOf: subject] = text
            } else {
                infos.append(ByteString(text))
            }
        }
        guard !infos.isEmpty else { return }
        infosDiffer = infosDiffer || !self.infos.isEmpty && self.infos != infos
        hasOwnInfos = hasOwnInfos || areOwn
        for text in infos where !self.infos.contains(text) { self.infos.append(text) }
    }

    /// Whether it is certain that evaluating the whole query at once would give the same info annotations, apart from
    /// their numbers.
    ///
    /// This can be uncertain because a cached result carries the annotations of all steps that were evaluated together
    /// with it, including steps outside this query.
    var hasCertainInfos: Bool { !infosDiffer && (infos.isEmpty || hasOwnInfos) }

    private mutating func add(_ part: [QueryResult.ResultSeries]) {
        size += part.reduce(0) { $0 + $1.pointSize }
        guard !series.isEmpty else {
            series = part
            pointCount += part.reduce(0) { $0 + $1.pointCount }
            return
        }
        var next = 0
        for one in part {
            pointCount += one.pointCount
            // Try the next position first, because usually all parts have the same series in the same order.
            let place =
                next < series.count && series[next].labels == one.labels
                ? next : place(of: one.labels)
            next = place + 1
            guard place < series.count else {
                series.append(one)
                continue
            }
            series[place].timestamps += one.timestamps
            series[place].values += one.values
            // Start timestamps are not copied, because query results have none.
            series[place].histograms.timestamps += one.histograms.timestamps
            series[place].histograms.values += one.histograms.values
        }
    }

    /// Returns the index of the series with these labels.
    ///
    /// For new labels, the index is `series.count`, and the caller must append the series.
    private mutating func place(of labels: Labels) -> Int {
        var indexByLabels =
            indexByLabels.take()
            ?? Dictionary(series.indices.map { (series[$0].labels, $0) }) { first, _ in first }
        let place = indexByLabels[labels] ?? series.count
        indexByLabels[labels] = place
        self.indexByLabels = indexByLabels
        return place
    }

    func finish() -> QueryResult {
        QueryResult(
            value: .matrix(series.sorted { $0.labels < $1.labels }),
            warnings: warnings.map(\.string),
            infos: infos.map(\.string) + infosWithNumbers.sorted { $0.key < $1.key }.map(\.value),
            statistics: statistics
        )
    }
}

extension QueryResult.ResultSeries {
    fileprivate var pointCount: Int { values.count + histograms.values.count }
}

extension QueryStatistics {
    fileprivate mutating func add(_ other: QueryStatistics) {
        totalQueryableSamples += other.totalQueryableSamples
        samplesRead += other.samplesRead
        peakSamples = max(peakSamples, other.peakSamples)
        timings.evalTotal += other.timings.evalTotal
        timings.resultSort += other.timings.resultSort
        timings.queryPreparation += other.timings.queryPreparation
        timings.innerEval += other.timings.innerEval
        timings.execTotal += other.timings.execTotal
    }
}
