/// Records the work of each node during an evaluation.
///
/// Only the thread that walks over the syntax tree uses the recorder. Work done by other threads is attributed to the
/// node that waits for those threads.
final class WorkRecorder {
    /// The counters of an evaluation at one moment.
    private struct Counts {
        var samplesRead = 0
        var time = Duration.zero
    }

    private struct Frame {
        let node: SourceRange
        /// The counters at the moment when the evaluation of the node began.
        let start: Counts
        /// The total work of this node's child nodes, which is subtracted to get the node's own work.
        var inner = Counts()
    }

    private let now: @Sendable () -> Duration
    private var open: [Frame] = []
    private(set) var nodes: [SourceRange: QueryTrace.NodeWork] = [:]

    /// - Parameter now: A clock that returns the time elapsed since an arbitrary fixed moment.
    init(now: @escaping @Sendable () -> Duration) {
        self.now = now
    }

    func begin(_ expression: Expression, _ evaluation: Evaluation) {
        open.append(Frame(node: expression.sourceRange, start: counts(evaluation)))
    }

    /// Ends the node that was begun last.
    func end(elementCount: Int, _ evaluation: Evaluation) {
        guard let frame = open.popLast() else { return }
        let end = counts(evaluation)
        let total = Counts(
            samplesRead: end.samplesRead - frame.start.samplesRead,
            time: end.time - frame.start.time
        )
        // A node has two nested frames if it is evaluated as a stream whose elements are then collected. Only the outer
        // frame counts as an evaluation.
        let isOuter = open.last?.node != frame.node
        var work = nodes[frame.node] ?? QueryTrace.NodeWork()
        if isOuter { work.evaluationCount += 1 }
        work.elementCount = max(work.elementCount, elementCount)
        work.samplesRead += total.samplesRead - frame.inner.samplesRead
        work.time += total.time - frame.inner.time
        nodes[frame.node] = work
        guard let outer = open.indices.last else { return }
        open[outer].inner.samplesRead += total.samplesRead
        open[outer].inner.time += total.time
    }

    private func counts(_ evaluation: Evaluation) -> Counts {
        Counts(
            samplesRead: evaluation.samplesRead,
            time: now()
        )
    }
}
