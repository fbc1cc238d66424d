internal import MetricsModel

/// Joins the sorted pieces of a day into whole series.
struct SeriesJoin {
    /// All data that a source has of one series on one day.
    struct Series {
        let labels: Labels
        /// The samples of each HA replica, in time order.
        ///
        /// There is at least one replica. The replicas are sorted by the labels that were dropped from them.
        var replicas: [SampleColumns]
        var exemplars: [Exemplar]
    }

    private let sorter: PieceSorter
    private var piece: SeriesPiece?
    private var passedCount = 0
    /// The number of duplicate samples, which have the same timestamp as another sample of their replica.
    private(set) var repeated = 0

    private static let maximumReplicas = 64
    /// The sample count at which duplicates are first removed from a series that is being joined.
    ///
    /// They are removed again each time the count doubles.
    private static let firstCleaning = 1 << 16

    init(_ sorter: PieceSorter) throws {
        self.sorter = sorter
        try sorter.finish()
        piece = try sorter.next()
    }

    /// The completed fraction, from 0 to 1.
    var progress: Double { Double(passedCount) / Double(max(1, sorter.count)) }

    mutating func next() throws -> Series? {
        guard let labels = piece?.labels else { return nil }
        var series = Series(labels: labels, replicas: [], exemplars: [])
        while let first = piece, first.labels == labels {
            guard series.replicas.count < Self.maximumReplicas else {
                throw ImportError.tooManyReplicas(labels, limit: Self.maximumReplicas)
            }
            series.replicas.append(try replica(beginningWith: first, &series.exemplars))
        }
        if !series.exemplars.isEmpty { series.exemplars = Exemplar.merge([series.exemplars]) }
        return series
    }

    private mutating func replica(
        beginningWith first: SeriesPiece,
        _ exemplars: inout [Exemplar]
    ) throws -> SampleColumns {
        var samples = SampleColumns()
        var cleaning = Self.firstCleaning
        while let current = piece, current.labels == first.labels, current.replica == first.replica
        {
            try current.decode(into: &samples, &exemplars)
            if samples.count >= cleaning {
                samples.putInOrder { _ in repeated += 1 }
                cleaning = max(cleaning, 2 * samples.count)
            }
            passedCount += 1
            piece = try sorter.next()
        }
        samples.putInOrder { _ in repeated += 1 }
        return samples
    }
}
