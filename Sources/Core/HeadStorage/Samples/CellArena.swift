internal import CHashing
internal import Glibc

/// An allocator for cells, which are blocks of memory with the size of one cache line.
///
/// The bytes of chunks and postings are stored in chains of cells.
///
/// A cell has 60 bytes of payload and the number of the next cell. Chains avoid the header and size rounding of a
/// general-purpose allocator, and any free cell can be used in any chain. Cells lie in pages. New cells come from the
/// lowest page with a free cell, so that later pages become empty and can be freed.
///
/// Sendable although it holds pointers: only the arena owns its pages, and it cannot be copied, so exclusive
/// access to the arena is exclusive access to the pages.
struct CellArena: ~Copyable, @unchecked Sendable {
    /// Bytes of a cell, including the link.
    static let cellSize = 64
    /// Payload bytes of a cell.
    static let payloadSize = 60
    /// The number that means "no cell"; it ends a chain.
    static let none: UInt32 = 0

    /// The number of cells in a full-size page, which takes 64 KiB.
    private static let pageCapacity: UInt32 = 1024
    private static let pageShift: UInt32 = 10
    /// The initial number of cells in the first page, which grows to full size before a second page is added.
    private static let smallestCapacity: UInt32 = 16

    /// An estimate of the number of bytes by which the arena grows when `count` cells are taken.
    ///
    /// If the cells need more than one page, the size is rounded up to whole pages.
    static func size(ofCells count: Int) -> Int {
        let page = Int(pageCapacity)
        return (count < page ? count : (count + page - 1) / page * page) * cellSize
    }

    private struct Page {
        /// The memory of the page's cells; nil if the page was freed.
        var memory: UnsafeMutableRawPointer?
        var capacity: UInt32 = 0
        var used: UInt32 = 0
        /// Number of cells that were used at least once; all cells after them are free.
        var touched: UInt32 = 0
        /// The start of the page's list of freed cells: the index of its first cell plus one, or 0 if the list is
        /// empty.
        var free: UInt32 = 0
    }

    private var pages: [Page] = []
    /// One bit for each page, set if the page has a free cell or was freed.
    private var roomy: [UInt64] = []
    /// All words of `roomy` before this one are 0.
    private var lowestWord = 0
    /// Number of pages that are allocated but have no cell in use.
    private var emptyCount = 0
    /// Bytes allocated.
    private(set) var size = 0
    /// Cells in use.
    private(set) var usedCount = 0

    init() {}

    deinit {
        for page in pages { free(page.memory) }
    }

    /// The first byte of a cell.
    ///
    /// The pointer is valid until a cell is taken or freed.
    @inline(__always)
    func address(_ cell: UInt32) -> UnsafeMutableRawPointer {
        let page = pages[Int(cell &>> Self.pageShift)]
        let place = cell & (Self.pageCapacity - 1)
        guard let memory = page.memory, place < page.touched else {
            preconditionFailure("cell \(cell) is not in use")
        }
        return memory + Int(place) &* Self.cellSize
    }

    /// The next cell of the chain.
    @inline(__always)
    func next(_ cell: UInt32) -> UInt32 {
        address(cell).load(fromByteOffset: Self.payloadSize, as: UInt32.self)
    }

    /// Prefetches a cell that will be used soon.
    @inline(__always)
    func prefetch(_ cell: UInt32) { engram_prefetch(address(cell)) }

    func setNext(_ cell: UInt32, _ next: UInt32) {
        address(cell).storeBytes(of: next, toByteOffset: Self.payloadSize, as: UInt32.self)
    }

    /// Takes a free cell, whose content is undefined.
    mutating func take() -> UInt32 {
        // The first page is added separately, because it reserves cell 0, whose number means "no cell".
        if pages.isEmpty { addPage() }
        let lowest = lowestPageWithRoom()
        if pages[lowest].memory == nil { allocate(lowest, capacity: Self.pageCapacity) }
        if pages[lowest].used == 0 { emptyCount -= 1 }
        usedCount += 1
        pages[lowest].used += 1
        if pages[lowest].used == pages[lowest].capacity {
            roomy[lowest &>> 6] &= ~(1 &<< UInt64(lowest & 63))
        }
        let base = UInt32(lowest) &<< Self.pageShift
        let place = pages[lowest].free
        guard place > 0, let memory = pages[lowest].memory else {
            pages[lowest].touched += 1
            return base + pages[lowest].touched - 1
        }
        let link = memory + Int(place - 1) * Self.cellSize
        let next = link.load(fromByteOffset: Self.payloadSize, as: UInt32.self)
        pages[lowest].free = next
        prefetchNext(memory, next)
        return base + place - 1
    }

    /// Prefetches the cell that will be taken next.
    ///
    /// Free cells are scattered, so taking one would otherwise wait for memory.
    ///
    /// - Parameters:
    ///   - memory: The page that a cell was just taken from.
    ///   - next: The index of that page's next free cell, plus one; 0 if its list of free cells is empty.
    @inline(__always)
    private func prefetchNext(_ memory: UnsafeMutableRawPointer, _ next: UInt32) {
        guard next == 0 else {
            engram_prefetch(memory + Int(next - 1) * Self.cellSize)
            return
        }
        guard lowestWord < roomy.count, roomy[lowestWord] != 0 else { return }
        let page = pages[lowestWord &<< 6 | roomy[lowestWord].trailingZeroBitCount]
        guard page.free > 0, let memory = page.memory else { return }
        engram_prefetch(memory + Int(page.free - 1) * Self.cellSize)
    }

    /// Frees one cell.
    mutating func give(back cell: UInt32) {
        let index = Int(cell &>> Self.pageShift)
        setNext(cell, pages[index].free)
        pages[index].free = (cell & (Self.pageCapacity - 1)) + 1
        pages[index].used -= 1
        usedCount -= 1
        noteRoom(index)
        guard pages[index].used == 0 else { return }
        // One empty page is kept, so that taking and freeing a single cell does not allocate and free a page
        // each time.
        if emptyCount > 0, index > 0 { release(index) } else { emptyCount += 1 }
    }

    /// Frees a cell and all cells after it in its chain.
    mutating func give(backChain first: UInt32) {
        var cell = first
        while cell != Self.none {
            let next = next(cell)
            give(back: cell)
            cell = next
        }
    }

    // MARK: Bytes in chains

    /// Stores bytes in a new chain, after space for a header.
    ///
    /// - Parameter header: Size of the header in the first cell; smaller than the cell's payload.
    mutating func makeChain(_ bytes: UnsafeRawBufferPointer, header: Int) -> UInt32 {
        let first = take()
        var cell = first
        var offset = header
        var position = 0
        while true {
            let count = min(Self.payloadSize - offset, bytes.count - position)
            if count > 0, let base = bytes.baseAddress {
                memcpy(address(cell) + offset, base + position, count)
            }
            position += count
            guard position < bytes.count else {
                setNext(cell, Self.none)
                return first
            }
            let next = take()
            setNext(cell, next)
            cell = next
            offset = 0
        }
    }

    /// Copies the bytes of a chain.
    ///
    /// - Parameter header: The same size as when the chain was made.
    func copyChain(_ first: UInt32, header: Int, to target: UnsafeMutableRawBufferPointer) {
        guard let base = target.baseAddress else { return }
        var cell = first
        var offset = header
        var position = 0
        while position < target.count {
            let count = min(Self.payloadSize - offset, target.count - position)
            let source = address(cell)
            if offset == 0, target.count - position >= Self.cellSize {
                // A fixed-size copy avoids a call to `memcpy`. It also copies the link at the end of the cell, but the
                // payload of the next cell overwrites those bytes in the target.
                let bytes = source.load(as: SIMD64<UInt8>.self)
                (base + position).storeBytes(of: bytes, as: SIMD64<UInt8>.self)
            } else {
                memcpy(base + position, source + offset, count)
            }
            position += count
            cell = source.load(fromByteOffset: Self.payloadSize, as: UInt32.self)
            offset = 0
        }
    }

    // MARK: Pages

    /// Returns the lowest page with a free cell, growing the arena if there is none.
    ///
    /// It scans the bitmap 64 pages at a time, because there may be many pages and the lower ones are mostly full.
    private mutating func lowestPageWithRoom() -> Int {
        while lowestWord < roomy.count {
            let word = roomy[lowestWord]
            if word != 0 { return lowestWord &<< 6 | word.trailingZeroBitCount }
            lowestWord += 1
        }
        if pages.count == 1, pages[0].capacity < Self.pageCapacity {
            growFirstPage()
        } else {
            addPage()
        }
        return pages.count - 1
    }

    private mutating func noteRoom(_ index: Int) {
        roomy[index &>> 6] |= 1 &<< UInt64(index & 63)
        lowestWord = min(lowestWord, index &>> 6)
    }

    private mutating func addPage() {
        precondition(pages.count < 1 << 22, "more than 2³² cells of a head are in use")
        pages.append(Page())
        if roomy.count << 6 < pages.count { roomy.append(0) }
        noteRoom(pages.count - 1)
        let isFirst = pages.count == 1
        allocate(
            pages.count - 1,
            capacity: isFirst ? Self.smallestCapacity : Self.pageCapacity
        )
        if isFirst {
            pages[0].touched = 1
            pages[0].used = 1
            emptyCount -= 1
        }
    }

    private mutating func allocate(_ index: Int, capacity: UInt32) {
        pages[index] = Page(memory: Self.memory(for: capacity), capacity: capacity)
        size += Int(capacity) * Self.cellSize
        emptyCount += 1
    }

    private mutating func growFirstPage() {
        let page = pages[0]
        let capacity = page.capacity * 4
        let larger = Self.memory(for: capacity)
        if let memory = page.memory { memcpy(larger, memory, Int(page.capacity) * Self.cellSize) }
        free(page.memory)
        pages[0].memory = larger
        pages[0].capacity = capacity
        noteRoom(0)
        size += Int(capacity - page.capacity) * Self.cellSize
    }

    private mutating func release(_ index: Int) {
        size -= Int(pages[index].capacity) * Self.cellSize
        free(pages[index].memory)
        pages[index] = Page()
        while let last = pages.last, last.memory == nil {
            pages.removeLast()
            roomy[pages.count &>> 6] &= ~(1 &<< UInt64(pages.count & 63))
        }
    }

    private static func memory(for capacity: UInt32) -> UnsafeMutableRawPointer {
        guard let memory = aligned_alloc(cellSize, Int(capacity) * cellSize) else {
            preconditionFailure("out of memory: \(capacity) cells")
        }
        return memory
    }
}
