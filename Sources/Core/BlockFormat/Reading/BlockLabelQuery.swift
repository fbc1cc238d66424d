public import MetricsModel

/// Finds the label names, or the values of one label, of all matching series in a block.
///
/// If the block's directory alone cannot provide the result, the query reads label pages. It never reads samples.
public struct BlockLabelQuery: Sendable {
    /// The kind of result that the query looks for.
    public enum Question: Sendable, Hashable {
        case labelNames
        /// The values of the label with this name.
        case labelValues(String)

        /// Compares label names byte by byte, not by Unicode equivalence.
        public static func == (left: Question, right: Question) -> Bool {
            left.label == right.label
        }

        public func hash(into hasher: inout Hasher) { hasher.combine(label) }

        private var label: ByteString? {
            guard case .labelValues(let name) = self else { return nil }
            return ByteString(name)
        }
    }

    private let question: Question
    private let directory: BlockDirectory
    private let plan: SelectionPlan
    private let pages: [NeededPage]
    private var isDone = false
    private var found: Set<[UInt8]> = []
    /// The approximate number of bytes of the names or values that were found.
    package private(set) var size = 0
    /// Whether ``keepFirst(_:)`` has dropped any names or values.
    package private(set) var isCutOff = false

    /// - Parameter matchers: The matchers, all of which a series must pass. Without matchers all series match.
    public init(_ question: Question, directory: BlockDirectory, matchers: [LabelMatcher]) {
        self.question = question
        self.directory = directory
        var demands = matchers
        // Add a matcher that requires the label, because metrics without the label contribute no values.
        if case .labelValues(let name) = question, name != Labels.metricName,
            let exists = try? LabelMatcher(name: name, operation: .notEqual, value: "")
        {
            demands.append(exists)
        }
        plan = SelectionPlan(demands, directory: directory)
        if plan.tests.isEmpty {
            pages = []
            isDone = true
            answerFromDirectory()
        } else {
            pages = plan.labelPages(in: directory).map { NeededPage(page: $0) }
            isDone = pages.isEmpty
        }
    }

    /// The pages to supply, in order; empty when the query is complete.
    public var neededPages: [NeededPage] { isDone ? [] : pages }

    /// The pages to supply, without those in which no series can match; see ``BlockSelection/neededPages(_:)``.
    public func neededPages(_ filter: (NeededPage) -> LabelPageFilter?) -> [NeededPage] {
        plan.narrow(neededPages, filter)
    }

    /// The byte ranges of the body to supply, ascending; empty when the query is complete.
    public var need: [Range<Int>] { neededPages.map(\.range) }

    /// The names or values, ascending.
    ///
    /// Complete when ``need`` is empty.
    public var answer: [String] {
        found.sorted { $0.lexicographicallyPrecedes($1) }.map {
            String(decoding: $0, as: UTF8.self)
        }
    }

    /// Decodes the label pages that ``need`` asked for, and collects their names or values.
    ///
    /// If it throws, the query is unchanged.
    ///
    /// - Parameter bytes: The bytes of ``need``, in the same order. Not trusted.
    public mutating func supply(_ bytes: [[UInt8]]) throws(BlockFormatError) {
        guard !isDone else { return }
        supply(try pages.open(bytes, directory: directory))
    }

    /// Reads the pages of ``neededPages`` or ``neededPages(_:)``, in the same order, in one call or several.
    public mutating func supply(_ open: [OpenPage]) {
        for table in open.tables(of: plan.metrics) { collect(table) }
        isDone = true
    }

    /// Drops all but the first `count` names or values in byte order.
    ///
    /// The call does nothing until the query has found about twice as many names or values as `count`.
    package mutating func keepFirst(_ count: Int) {
        guard found.count / 2 > count else { return }
        let first = found.sorted { $0.lexicographicallyPrecedes($1) }.prefix(count)
        (found, size, isCutOff) = ([], 0, true)
        for text in first { add(text) }
    }

    private mutating func add(_ text: [UInt8]) {
        if found.insert(text).inserted { size += text.count + 64 }
    }

    /// Computes the result from the directory's list of metrics, without reading label pages.
    ///
    /// That list is enough if `plan` has no tests for individual series, because then all series of the selected
    /// metrics match.
    private mutating func answerFromDirectory() {
        for index in plan.metrics {
            let metric = directory.metrics[index]
            let name = metric.nameBytes
            switch question {
            case .labelNames:
                if !name.isEmpty { add(Array(Labels.metricName.utf8)) }
                for label in metric.labels { add(directory.labelNameBytes[label.name]) }
            case .labelValues:
                if !name.isEmpty { add(name) }
            }
        }
    }

    private mutating func collect(_ table: LabelTable) {
        let rows = table.rows(passing: plan.tests)
        guard !rows.isEmpty else { return }
        let metric = directory.metrics[table.metric].nameBytes
        switch question {
        case .labelNames:
            if !metric.isEmpty { add(Array(Labels.metricName.utf8)) }
            for column in table.columns where rows.contains(where: { column.index(of: $0) > 0 }) {
                add(directory.labelNameBytes[column.name])
            }
        case .labelValues(Labels.metricName):
            if !metric.isEmpty { add(metric) }
        case .labelValues(let name):
            guard let index = directory.index(ofLabelName: name),
                let column = table.column(named: index)
            else { return }
            var used = [Bool](repeating: false, count: column.valueCount + 1)
            for row in rows { used[column.index(of: row)] = true }
            for value in 1..<used.count where used[value] {
                add(Array(column.value(value)))
            }
        }
    }
}
