internal import MetricsModel

/// The metrics and pages that, according to the directory, may contain series for a set of matchers.
struct SelectionPlan: Sendable {
    /// Indexes of the metrics that may match, ascending.
    let metrics: [Int]
    /// The matchers of labels other than `__name__`, which must be applied to the label tables.
    let tests: [LabelTest]
    /// The values to look up in the pages' Bloom filters, with one entry for each matcher in ``tests`` that accepts
    /// only a fixed list of values.
    private let wanted: [WantedValues]

    init(_ matchers: [LabelMatcher], directory: BlockDirectory) {
        let onName = matchers.filter { $0.name == Labels.metricName }
        let tests = matchers.filter { $0.name != Labels.metricName }.map {
            LabelTest(matcher: $0, name: directory.index(ofLabelName: $0.name))
        }
        let demanding = tests.filter { !$0.matcher.matchesEmpty }
        metrics = Self.candidates(onName, directory: directory).filter { index in
            let metric = directory.metrics[index]
            return demanding.allSatisfy { test in
                test.name.map { metric.has(labelName: $0) } ?? false
            }
        }
        self.tests = tests
        wanted = tests.compactMap(WantedValues.init)
    }

    /// Drops the label pages whose Bloom filter shows that none of their series can pass ``tests``.
    ///
    /// - Parameter filter: Returns the Bloom filter of a page, or nil if there is none, in which case the page stays.
    func narrow(
        _ pages: [NeededPage],
        _ filter: (NeededPage) -> LabelPageFilter?
    ) -> [NeededPage] {
        guard !wanted.isEmpty else { return pages }
        return pages.filter { page in
            guard let filter = filter(page) else { return true }
            return wanted.allSatisfy { $0.mayBe(in: filter) }
        }
    }

    /// The pages with label tables of these metrics, in order.
    func labelPages(in directory: BlockDirectory) -> [BlockPage] {
        var pages: [BlockPage] = []
        for index in metrics {
            let holding = directory.labelPages.holding(directory.metrics[index].rows)
            // Neighbouring metrics can share a page, so skip the pages that are already in the ascending list.
            let next = (pages.last?.index ?? -1) + 1
            pages.append(contentsOf: holding.drop { $0.index < next })
        }
        return pages
    }

    /// The metrics whose name matches.
    ///
    /// It uses binary search if a matcher has a fixed list of names or a literal prefix.
    private static func candidates(
        _ matchers: [LabelMatcher],
        directory: BlockDirectory
    ) -> [Int] {
        let indexes: [Int]
        if let literals = matchers.lazy.compactMap(\.literals).first {
            indexes = literals.compactMap { directory.index(ofMetric: $0) }.sorted()
        } else if let prefix = matchers.map(\.literalPrefix).max(by: { $0.count < $1.count }) {
            indexes = Array(directory.metrics(startingWith: prefix))
        } else {
            indexes = Array(directory.metrics.indices)
        }
        return indexes.filter { index in
            directory.metrics[index].nameBytes.withUnsafeBufferPointer { name in
                matchers.allSatisfy { $0.matches(name) }
            }
        }
    }
}

extension BlockDirectory {
    /// The index of a metric; nil if the block does not contain it.
    func index(ofMetric name: String) -> Int? {
        let index = firstMetric { !$0.lexicographicallyPrecedes(name.utf8) }
        guard index < metrics.count, name.utf8.elementsEqual(metrics[index].nameBytes) else {
            return nil
        }
        return index
    }

    /// The indexes of the metrics whose name begins with `prefix`.
    func metrics(startingWith prefix: [UInt8]) -> Range<Int> {
        let start = firstMetric { !$0.lexicographicallyPrecedes(prefix) }
        let end = firstMetric {
            !$0.lexicographicallyPrecedes(prefix) && !$0.starts(with: prefix)
        }
        return start..<end
    }

    /// Uses binary search to find the first metric whose name passes a test; all later metrics must pass the test too.
    private func firstMetric(where passes: ([UInt8]) -> Bool) -> Int {
        var low = 0
        var high = metrics.count
        while low < high {
            let middle = low + (high - low) / 2
            if passes(metrics[middle].nameBytes) { high = middle } else { low = middle + 1 }
        }
        return low
    }
}
