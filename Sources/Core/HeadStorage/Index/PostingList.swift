internal import MetricsModel

/// The serials (sequence numbers in the ``LabelIndex``) of all series with one label pair, ascending.
///
/// Each serial is stored as its difference from the previous one, in a chain of ``CellArena`` cells.
///
/// A series usually takes one or two bytes in each list that contains it. A list with a single serial needs no cell.
struct PostingList {
    private(set) var count: UInt32 = 0
    /// The highest serial; 0 if the list is empty.
    private(set) var last: UInt32 = 0
    private var firstCell = CellArena.none
    private var lastCell = CellArena.none
    /// Bytes used in the last cell.
    private var fill: UInt8 = 0

    /// Adds a serial.
    ///
    /// It must be higher than all others and less than `UInt32.max`.
    mutating func append(_ serial: UInt32, in arena: inout CellArena) {
        if count == 1 {
            // The first serial is stored as its difference from −1. This way no difference is ever 0, and 0 can mark
            // the end of a cell.
            store(last + 1, in: &arena)
        }
        if count > 0 { store(serial - last, in: &arena) }
        last = serial
        count += 1
    }

    private mutating func store(_ step: UInt32, in arena: inout CellArena) {
        if lastCell == CellArena.none
            || Int(fill) + Varint.maximumSizeOf32Bits > CellArena.payloadSize
        {
            let cell = arena.take()
            arena.address(cell).initializeMemory(
                as: UInt8.self,
                repeating: 0,
                count: CellArena.cellSize
            )
            if lastCell == CellArena.none {
                firstCell = cell
            } else {
                arena.setNext(lastCell, cell)
            }
            lastCell = cell
            fill = 0
        }
        let target = arena.address(lastCell).assumingMemoryBound(to: UInt8.self) + Int(fill)
        fill += UInt8(Varint.write(step, to: target))
    }

    /// Calls the body with each serial, ascending, until it returns false.
    ///
    /// - Returns: Whether the body stopped the walk.
    @inline(__always)
    @discardableResult
    func visit(in arena: borrowing CellArena, _ body: (UInt32) -> Bool) -> Bool {
        guard count > 1 else { return count == 1 && !body(last) }
        // `UInt32.max` stands for −1 in wrapping arithmetic; the first serial is stored as its difference from −1.
        var serial = UInt32.max
        var cell = firstCell
        while cell != CellArena.none {
            let start = UnsafePointer(arena.address(cell).assumingMemoryBound(to: UInt8.self))
            var position = start
            // The next cell is prefetched, because the cells of a list are far apart.
            let next = arena.next(cell)
            if next != CellArena.none { arena.prefetch(next) }
            while position - start < CellArena.payloadSize {
                let step = Varint.read(&position)
                guard step != 0 else { break }
                serial &+= step
                guard body(serial) else { return true }
            }
            cell = next
        }
        return false
    }
}
