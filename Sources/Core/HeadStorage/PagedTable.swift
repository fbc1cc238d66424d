/// A growable array of trivial elements, stored in pages.
///
/// Full pages never move.
///
/// Growing copies at most one page, so that no append waits for a large table to be copied.
///
/// Sendable although it holds pointers: only the table owns its pages, and it cannot be copied, so exclusive
/// access to the table is exclusive access to the pages.
struct PagedTable<Element>: ~Copyable, @unchecked Sendable {
    private var pages: [UnsafeMutablePointer<Element>] = []
    private let shift: UInt32
    /// The capacity of the last page.
    ///
    /// It is smaller than that of a full page only while there is a single page.
    private var lastPageCapacity = 0
    private(set) var count = 0

    /// - Parameter pageShift: The binary logarithm of the number of elements in a page; at least 3.
    init(pageShift: UInt32) {
        precondition(pageShift >= 3, "a page of 2^\(pageShift) elements")
        shift = pageShift
    }

    deinit {
        for page in pages { page.deallocate() }
    }

    /// Elements in a full page.
    var pageCapacity: Int { 1 << Int(shift) }

    /// The address of an element; valid until the next element is added.
    subscript(number: UInt32) -> UnsafeMutablePointer<Element> {
        @inline(__always) get {
            precondition(number < count, "no element has the number \(number)")
            let place = number & ((1 &<< shift) &- 1)
            return pages[Int(number &>> shift)] + Int(place)
        }
    }

    /// Adds an element at the end.
    ///
    /// The element's number, which the subscript takes, is the value of ``count`` before the call.
    ///
    /// - Precondition: There are fewer than 2³² elements.
    mutating func append(_ element: Element) {
        if count == capacity { grow(by: 1) }
        count += 1
        self[UInt32(count - 1)].initialize(to: element)
    }

    /// Adds a run of `size` elements that are contiguous in memory.
    ///
    /// If the run does not fit into the last page, the rest of that page stays unused.
    ///
    /// - Parameter fill: Initializes all elements of the run.
    /// - Precondition: There is at least one element, and not more than a page can hold.
    /// - Returns: The number of the first element.
    mutating func append(
        run size: Int,
        fill: (UnsafeMutablePointer<Element>) -> Void
    ) -> UInt32 {
        precondition((1...pageCapacity).contains(size), "\(size) elements in a row")
        if count + size > capacity {
            if pages.count > 1 || lastPageCapacity == pageCapacity { count = capacity }
            grow(by: size)
        }
        let first = count
        count += size
        fill(self[UInt32(first)])
        return UInt32(first)
    }

    /// Keeps the first `count` elements and frees the pages that become unused; the first page is never freed.
    ///
    /// - Precondition: There are at least `count` elements.
    mutating func truncate(to count: Int) {
        precondition((0...self.count).contains(count), "\(count) of \(self.count) elements")
        self.count = count
        let needed = max(1, (count + pageCapacity - 1) / pageCapacity)
        while pages.count > needed { pages.removeLast().deallocate() }
    }

    /// Bytes allocated.
    var size: Int { capacity * MemoryLayout<Element>.stride + pages.capacity * 8 }

    private var capacity: Int {
        pages.isEmpty ? 0 : (pages.count - 1) * pageCapacity + lastPageCapacity
    }

    /// Makes room by enlarging the first page or by adding a page.
    private mutating func grow(by size: Int) {
        guard lastPageCapacity > 0 else {
            lastPageCapacity = Self.powerOfTwo(atLeast: max(size, 8))
            pages.append(Self.allocate(lastPageCapacity))
            return
        }
        guard lastPageCapacity < pageCapacity else {
            pages.append(Self.allocate(pageCapacity))
            return
        }
        let needed = Self.powerOfTwo(atLeast: min(count + size, pageCapacity))
        let capacity = min(max(lastPageCapacity * 4, needed), pageCapacity)
        let larger = Self.allocate(capacity)
        larger.moveInitialize(from: pages[0], count: count)
        pages[0].deallocate()
        pages[0] = larger
        lastPageCapacity = capacity
        // If the elements do not fit even into the full-size first page, they start a second page.
        if count + size > capacity {
            count = capacity
            pages.append(Self.allocate(pageCapacity))
        }
    }

    private static func powerOfTwo(atLeast count: Int) -> Int {
        count <= 1 ? 1 : 1 << (Int.bitWidth - (count - 1).leadingZeroBitCount)
    }

    private static func allocate(_ count: Int) -> UnsafeMutablePointer<Element> {
        UnsafeMutableRawPointer.allocate(
            byteCount: count * MemoryLayout<Element>.stride,
            alignment: 64
        ).bindMemory(to: Element.self, capacity: count)
    }
}
