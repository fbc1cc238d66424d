/// A buffer for label bytes that are assembled outside the body.
///
/// Its memory stays initialised when it is emptied, so reusing it costs nothing.
struct SideBuffer {
    private var memory: [UInt8] = []
    /// Bytes in use.
    private(set) var count = 0

    /// The allocated capacity in bytes.
    var capacity: Int { memory.capacity }

    mutating func removeAll() { count = 0 }

    mutating func append(contentsOf bytes: UnsafeRawBufferPointer) {
        append(count: bytes.count, slack: 0) { $0.copyMemory(from: bytes) }
    }

    /// Appends bytes that the closure writes to the start of its argument.
    ///
    /// - Parameter slack: The number of additional bytes that the closure may overwrite.
    @inline(__always)
    mutating func append(
        count added: Int,
        slack: Int,
        _ write: (UnsafeMutableRawBufferPointer) -> Void
    ) {
        let needed = count + added + slack
        if needed > memory.count { grow(to: needed) }
        let range = count..<needed
        memory.withUnsafeMutableBytes {
            write(UnsafeMutableRawBufferPointer(rebasing: $0[range]))
        }
        count += added
    }

    @inline(never)
    private mutating func grow(to needed: Int) {
        let size = max(needed, 2 * memory.count, 4096)
        memory.append(contentsOf: repeatElement(0, count: size - memory.count))
    }

    mutating func withUnsafeMutableBytes<Result>(
        _ use: (UnsafeMutableRawBufferPointer) -> Result
    ) -> Result {
        let count = count
        return memory.withUnsafeMutableBytes {
            use(UnsafeMutableRawBufferPointer(rebasing: $0[..<count]))
        }
    }

    func withUnsafeBytes<Result>(_ use: (UnsafeRawBufferPointer) -> Result) -> Result {
        memory.withUnsafeBytes { use(UnsafeRawBufferPointer(rebasing: $0[..<count])) }
    }
}
