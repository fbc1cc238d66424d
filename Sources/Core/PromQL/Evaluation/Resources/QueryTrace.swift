/// The work of an evaluation for each node of its plan.
public struct QueryTrace: Sendable {
    /// The work of one node, excluding the work of the nodes below it.
    ///
    /// The elements of an ``ElementStream`` are computed on demand, so they count as work of the node that consumes
    /// them.
    public struct NodeWork: Sendable, Hashable {
        /// How many times the node was evaluated.
        public var evaluationCount = 0
        /// The number of elements in the node's result.
        ///
        /// Streamed elements count even if they have no values.
        public var elementCount = 0
        /// The number of samples that the selectors below this node have read; a sample in several windows counts only
        /// once.
        public var samplesRead = 0
        /// The time spent in the node; zero if the evaluation has no clock.
        public var time = Duration.zero
    }

    /// The work of one fetch.
    public struct FetchWork: Sendable, Hashable {
        public var seriesCount: Int
        /// The number of samples that were decoded.
        ///
        /// If several selectors read a series, its samples count for each.
        public var samplesRead: Int
        /// The peak memory in bytes that was charged for the fetch, such as for chunks and opened block pages.
        public var size: Int
        /// How long fetching took.
        public var time: Duration

        public init(seriesCount: Int, samplesRead: Int, size: Int, time: Duration) {
            self.seriesCount = seriesCount
            self.samplesRead = samplesRead
            self.size = size
            self.time = time
        }
    }

    /// The query's plan as a tree of nodes.
    ///
    /// The caller that fetches the data may add estimates.
    public var tree: PlanTree
    /// The work of each evaluated node, by ``PlanNode/sourceRange``.
    public var nodes: [SourceRange: NodeWork]
    /// The work of each of the plan's fetches, added by the caller that fetches the data.
    public var fetches: [FetchWork] = []
    /// How the query was divided, added by the caller that divides it.
    package var execution = Execution()

    /// How a query was divided into parts; the work of nodes and fetches covers only the parts evaluated in this
    /// process.
    package struct Execution: Sendable, Hashable {
        package var evaluationCount = 0
        /// The number of steps that were taken from the results cache.
        package var cachedStepCount = 0
        /// The number of parts that other queriers have computed.
        package var remotePartCount = 0
        /// The indexes of the fetches whose series were counted without reading their samples.
        package var countedFetches: Set<Int> = []
    }

    package init(tree: PlanTree, nodes: [SourceRange: NodeWork] = [:]) {
        self.tree = tree
        self.nodes = nodes
    }

    /// Adds the work of one part of a divided query; a part covers some of the query's steps or series.
    package mutating func add(nodes more: [SourceRange: NodeWork], fetches fetched: [FetchWork]) {
        execution.evaluationCount += 1
        nodes.merge(more) { sum, work in
            NodeWork(
                evaluationCount: sum.evaluationCount + work.evaluationCount,
                elementCount: max(sum.elementCount, work.elementCount),
                samplesRead: sum.samplesRead + work.samplesRead,
                time: sum.time + work.time
            )
        }
        guard !fetches.isEmpty else {
            fetches = fetched
            return
        }
        fetches = zip(fetches, fetched).map { sum, work in
            FetchWork(
                seriesCount: max(sum.seriesCount, work.seriesCount),
                samplesRead: sum.samplesRead + work.samplesRead,
                size: sum.size + work.size,
                time: sum.time + work.time
            )
        }
    }
}
