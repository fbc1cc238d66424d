/// Keeps texts at fixed addresses, until all of them are removed at once.
struct TextArena: ~Copyable {
    private static let pageSizes = 1024...(1 << 20)

    /// The page that is being filled.
    private var page = UnsafeMutableBufferPointer<UInt8>(start: nil, count: 0)
    private var used = 0
    private var fullPages: [UnsafeMutableBufferPointer<UInt8>] = []

    deinit {
        page.deallocate()
        for full in fullPages { full.deallocate() }
    }

    /// Returns a copy of a text.
    mutating func keep(_ text: Bytes) -> Bytes {
        guard !text.isEmpty else { return .empty }
        if text.count > page.count - used { addPage(for: text.count) }
        let copy = UnsafeMutableBufferPointer(rebasing: page[used..<used + text.count])
        _ = copy.initialize(fromContentsOf: text)
        used += text.count
        return Bytes(copy)
    }

    mutating func keep(string: String) -> Bytes {
        var string = string
        return string.withUTF8 { keep($0) }
    }

    /// Invalidates all texts, and keeps the last page for reuse.
    @inline(__always)
    mutating func removeAll() {
        used = 0
        while let full = fullPages.popLast() { full.deallocate() }
    }

    private mutating func addPage(for size: Int) {
        if !page.isEmpty { fullPages.append(page) }
        let usual = min(max(2 * page.count, Self.pageSizes.lowerBound), Self.pageSizes.upperBound)
        page = .allocate(capacity: max(size, usual))
        used = 0
    }
}
