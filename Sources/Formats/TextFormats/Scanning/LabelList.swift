internal import MetricsModel

/// Collects the labels of a line in any order, and builds a series key from them.
///
/// Names and values point into the line; they are copied to the list's own buffer only if they must be changed, for
/// example unescaped. The buffer is reused for the next line.
struct LabelList: ~Copyable {
    private var labels: [(name: TextBytes, value: TextBytes)] = []
    private let maximumCount: Int
    /// Holds changed names and values, and the key.
    private var memory = UnsafeMutableBufferPointer<UInt8>.allocate(capacity: 1024)
    private var used = 0
    /// Earlier buffers that became too small; they are kept because labels may still point into them.
    private var outgrown: [UnsafeMutableBufferPointer<UInt8>] = []

    static var metricName: TextBytes { TextBytes("__name__") }

    init(maximumCount: Int) { self.maximumCount = maximumCount }

    deinit {
        memory.deallocate()
        for memory in outgrown { memory.deallocate() }
    }

    /// Forgets the labels; all bytes that this list has returned become invalid.
    mutating func removeAll() {
        labels.removeAll(keepingCapacity: true)
        while let memory = outgrown.popLast() { memory.deallocate() }
        used = 0
    }

    /// Adds a label, unless its value is empty.
    @inline(__always)
    mutating func add(_ name: TextBytes, _ value: TextBytes, at position: Int) throws(LineFault) {
        guard !name.isEmpty else { throw LineFault("a label has no name", at: position) }
        guard labels.count < maximumCount else {
            throw LineFault("there are too many labels", at: position)
        }
        if !value.isEmpty { labels.append((name, value)) }
    }

    /// Lets `write` fill up to `size` bytes of the list's buffer, and returns the written bytes.
    ///
    /// The closure returns the number of bytes that it wrote.
    @inline(__always)
    mutating func keep(
        atMost size: Int,
        _ write: (UnsafeMutableBufferPointer<UInt8>) -> Int
    ) -> TextBytes {
        if size > memory.count - used { grow(by: size) }
        let room = UnsafeMutableBufferPointer(rebasing: memory[used..<used + size])
        let count = write(room)
        used += count
        return TextBytes(rebasing: room[..<count])
    }

    mutating func keep(_ bytes: TextBytes) -> TextBytes {
        keep(atMost: bytes.count) { $0.update(fromContentsOf: bytes) }
    }

    /// Returns the canonical series key of the labels.
    ///
    /// - Parameter extra: Additional labels, which replace collected labels of the same names.
    mutating func key(
        adding extra: Labels = .empty,
        at position: Int
    ) throws(LineFault) -> TextBytes {
        if !isAscending {
            labels.sort { Self.precedes($0.name, $1.name) }
            guard isAscending else {
                throw LineFault("two labels have the same name", at: position)
            }
        }
        let labels = labels
        // Each label needs up to 18 extra bytes: three tags, and three lengths of at most five bytes.
        let size = labels.reduce(extra.key.count) { $0 + $1.name.count + $1.value.count + 18 }
        return keep(atMost: size) { key in
            var (count, index) = (0, 0)
            func write(_ label: (name: TextBytes, value: TextBytes)) {
                let rest = UnsafeMutableBufferPointer(rebasing: key[count...])
                count += SeriesKey.write(name: label.name, value: label.value, to: rest)
            }
            extra.visitLabels { name, value in
                while index < labels.count, !Self.precedes(name, labels[index].name) {
                    if Self.precedes(labels[index].name, name) { write(labels[index]) }
                    index += 1
                }
                write((name, value))
            }
            for index in index..<labels.count { write(labels[index]) }
            return count
        }
    }

    private var isAscending: Bool {
        labels.indices.dropFirst().allSatisfy {
            Self.precedes(labels[$0 - 1].name, labels[$0].name)
        }
    }

    /// Compares two non-empty label names; in most cases their first bytes differ, and nothing more has to be compared.
    @inline(__always)
    private static func precedes(_ left: TextBytes, _ right: TextBytes) -> Bool {
        left[0] != right[0] ? left[0] < right[0] : compareBytes(left, right) < 0
    }

    @inline(never)
    private mutating func grow(by size: Int) {
        outgrown.append(memory)
        memory = .allocate(capacity: max(size, 2 * memory.count))
        used = 0
    }
}
