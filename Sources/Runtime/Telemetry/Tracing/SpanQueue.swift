/// The spans that wait to be sent.
///
/// When the queue is full, the ``TraceLane`` with the most bytes loses its newest spans. A batch is filled from the
/// lanes round-robin.
struct SpanQueue {
    private let maximumSize: Int
    private var lanes = [[FinishedSpan]](repeating: [], count: TraceLane.count)
    private var sizes = [Int](repeating: 0, count: TraceLane.count)
    private var size = 0
    /// The index of the lane from which spans are taken next.
    private var next = 0

    /// The maximum number of spans taken from one lane before moving to the next.
    private static let spansPerRound = 128

    /// - Parameter maximumSize: The maximum total size in bytes of the queued spans.
    init(maximumSize: Int) { self.maximumSize = maximumSize }

    var count: Int { lanes.reduce(0) { $0 + $1.count } }

    /// - Returns: The number of spans that were dropped to make room.
    mutating func add(_ span: FinishedSpan, to lane: TraceLane) -> Int {
        lanes[lane.index].append(span)
        resize(lane.index, by: span.size)
        var dropped = 0
        while size > maximumSize, let largest = sizes.indices.max(by: { sizes[$0] < sizes[$1] }),
            let last = lanes[largest].popLast()
        {
            resize(largest, by: -last.size)
            // Shrink a mostly empty lane; otherwise the unused capacity of all lanes could exceed the queue's limit.
            if lanes[largest].count < lanes[largest].capacity / 4 {
                lanes[largest] = lanes[largest].map { $0 }
            }
            dropped += 1
        }
        return dropped
    }

    /// Removes and returns spans until their total size reaches `wanted` bytes or the queue is empty.
    mutating func take(size wanted: Int) -> [FinishedSpan] {
        var batch: [FinishedSpan] = []
        let rest = max(0, size - wanted)
        while size > rest {
            var count = 0
            for span in lanes[next].prefix(Self.spansPerRound) where size > rest {
                batch.append(span)
                resize(next, by: -span.size)
                count += 1
            }
            if count == lanes[next].count {
                lanes[next] = []
            } else {
                lanes[next].removeFirst(count)
            }
            next = (next + 1) % TraceLane.count
        }
        return batch
    }

    private mutating func resize(_ lane: Int, by difference: Int) {
        sizes[lane] += difference
        size += difference
    }
}
