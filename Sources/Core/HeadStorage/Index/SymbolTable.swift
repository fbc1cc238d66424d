internal import CHashing
internal import MetricsModel

/// Interns label names and values, identifying each string by a number.
///
/// Each string is stored once. The strings are stored in pages, because a single array would double in size when it
/// grows. With a single array, one write could double the memory usage of a tenant that has long labels.
///
/// The table is `Sendable` because it cannot be copied, and only its mutating methods write to its pages.
struct SymbolTable: ~Copyable, @unchecked Sendable {
    /// All strings, without separators; no string continues in another page.
    private var pages: [UnsafeMutableBufferPointer<UInt8>] = []
    /// The total size of all pages, in bytes.
    private(set) var textSize = 0
    /// The page of each string, and its end in that page.
    private var ends = PagedTable<(page: UInt32, offset: UInt32)>(pageShift: 10)
    /// A hash table for finding the number of a string.
    ///
    /// The upper half of a slot holds the high 32 bits of the string's hash, and the lower half holds the string's
    /// number plus one. A free slot is 0.
    private var slots: [UInt64] = []
    private let secret = HashSecret()

    /// The minimum and maximum size of a page in bytes; a longer string gets a page of its own.
    ///
    /// Pages start small, so that a small tenant uses little memory.
    private static let (smallestPage, largestPage) = (256, 64 << 10)

    deinit { for page in pages { page.deallocate() } }

    var count: Int { ends.count }

    /// Bytes allocated.
    var size: Int { textSize + pages.capacity * 16 + ends.size + slots.capacity * 8 }

    /// The number of bytes that can still be added before string numbers or offsets could exceed 32 bits.
    var room: Int { Int(UInt32.max) - textSize }

    func find(_ string: UnsafeBufferPointer<UInt8>) -> UInt32? {
        guard !slots.isEmpty else { return nil }
        let entry = slots[slot(for: string, hash: hash(string))]
        return entry == 0 ? nil : UInt32(truncatingIfNeeded: entry) - 1
    }

    func find(_ string: String) -> UInt32? {
        var string = string
        return string.withUTF8 { find($0) }
    }

    /// The number of a string; a new string gets the next number.
    ///
    /// - Precondition: There is enough ``room``.
    mutating func intern(_ string: UnsafeBufferPointer<UInt8>) -> UInt32 {
        if (ends.count + 1) * 4 > slots.count * 3 { growSlots() }
        let hash = self.hash(string)
        let index = slot(for: string, hash: hash)
        if slots[index] != 0 { return UInt32(truncatingIfNeeded: slots[index]) - 1 }
        let number = UInt32(ends.count)
        append(string)
        slots[index] = hash & ~0xffff_ffff | UInt64(number + 1)
        return number
    }

    func withBytes<Result>(
        of number: UInt32,
        _ body: (UnsafeBufferPointer<UInt8>) -> Result
    ) -> Result {
        let page = pages[Int(ends[number].pointee.page)]
        return body(UnsafeBufferPointer(rebasing: page[range(of: number)]))
    }

    /// Length of a string in bytes.
    func length(of number: UInt32) -> Int { range(of: number).count }

    func string(_ number: UInt32) -> String {
        withBytes(of: number) { String(decoding: $0, as: UTF8.self) }
    }

    private mutating func append(_ string: UnsafeBufferPointer<UInt8>) {
        var start = count == 0 ? 0 : Int(ends[UInt32(count - 1)].pointee.offset)
        if pages.last.map({ start + string.count > $0.count }) ?? true {
            let size = max(string.count, Self.smallestPage, min(textSize / 4, Self.largestPage))
            pages.append(.allocate(capacity: size))
            textSize += size
            start = 0
        }
        let end = pages[pages.count - 1][start...].initialize(fromContentsOf: string)
        ends.append((UInt32(pages.count - 1), UInt32(end)))
    }

    /// The position of a string in its page.
    private func range(of number: UInt32) -> Range<Int> {
        let (end, before) = (ends[number].pointee, number == 0 ? nil : ends[number - 1].pointee)
        return Int(before.flatMap { $0.page == end.page ? $0.offset : nil } ?? 0)..<Int(end.offset)
    }

    /// The slot that holds a string, or the free slot for it.
    private func slot(for string: UnsafeBufferPointer<UInt8>, hash: UInt64) -> Int {
        let mask = slots.count - 1
        var index = Int(truncatingIfNeeded: hash >> 32) & mask
        while slots[index] != 0 {
            let number = UInt32(truncatingIfNeeded: slots[index]) - 1
            if slots[index] >> 32 == hash >> 32,
                withBytes(of: number, { compareBytes($0, string) == 0 })
            {
                return index
            }
            index = (index + 1) & mask
        }
        return index
    }

    private mutating func growSlots() {
        let old = slots
        slots = [UInt64](repeating: 0, count: max(old.count * 2, 16))
        let mask = slots.count - 1
        for entry in old where entry != 0 {
            var index = Int(truncatingIfNeeded: entry >> 32) & mask
            while slots[index] != 0 { index = (index + 1) & mask }
            slots[index] = entry
        }
    }

    private func hash(_ string: UnsafeBufferPointer<UInt8>) -> UInt64 {
        engram_xxh3_64_with_seed(string.baseAddress, string.count, secret.value)
    }
}
