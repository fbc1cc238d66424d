/// Future events by time.
///
/// Events of the same time keep the order in which they were added.
///
/// A binary heap.
struct EventQueue {
    /// An entry of the heap; it holds no object references, so that moving it is cheap.
    private struct Event {
        /// Microseconds since the start.
        var time: Int64
        var number: UInt64
        /// The index in ``actions``.
        var slot: Int

        func precedes(_ other: Event) -> Bool { (time, number) < (other.time, other.number) }
    }

    private var heap: [Event] = []
    private var actions: [(() -> Void)?] = []
    private var freeSlots: [Int] = []
    private var nextNumber: UInt64 = 0

    mutating func add(at time: Int64, _ action: @escaping () -> Void) {
        let slot = freeSlots.popLast() ?? actions.count
        if slot == actions.count { actions.append(action) } else { actions[slot] = action }
        heap.append(Event(time: time, number: nextNumber, slot: slot))
        nextNumber += 1
        var child = heap.count - 1
        while child > 0, heap[child].precedes(heap[(child - 1) / 2]) {
            heap.swapAt(child, (child - 1) / 2)
            child = (child - 1) / 2
        }
    }

    mutating func popFirst(noLaterThan end: Int64) -> (time: Int64, action: () -> Void)? {
        guard let first = heap.first, first.time <= end, let action = actions[first.slot].take()
        else { return nil }
        freeSlots.append(first.slot)
        heap.swapAt(0, heap.count - 1)
        heap.removeLast()
        var parent = 0
        while true {
            var smallest = parent
            for child in 2 * parent + 1..<2 * parent + 3
            where child < heap.count && heap[child].precedes(heap[smallest]) {
                smallest = child
            }
            guard smallest != parent else { return (first.time, action) }
            heap.swapAt(parent, smallest)
            parent = smallest
        }
    }
}
