/// A buffer that is reused without being cleared.
///
/// It grows to the size of its largest content. Its owner frees it if it has become too large to keep.
public struct ReusableBuffer: ~Copyable {
    private var memory = UnsafeMutableRawBufferPointer(start: nil, count: 0)
    /// Bytes in use.
    public private(set) var count = 0

    public init() {}

    deinit { memory.deallocate() }

    /// The allocated capacity in bytes.
    public var capacity: Int { memory.count }

    /// The content; valid until the buffer changes or is freed.
    public var bytes: UnsafeRawBufferPointer {
        UnsafeRawBufferPointer(rebasing: UnsafeRawBufferPointer(memory)[0..<count])
    }

    /// The content, which may be changed in place; valid until the buffer changes or is freed.
    var mutableBytes: UnsafeMutableRawBufferPointer {
        mutating get { UnsafeMutableRawBufferPointer(rebasing: memory[0..<count]) }
    }

    /// Sets the size, and returns the memory to be filled; the previous content is lost.
    ///
    /// - Parameter slack: The number of extra writable bytes after the content.
    mutating func prepare(count: Int, slack: Int = 0) -> UnsafeMutableRawBufferPointer {
        let size = count + slack
        if size > memory.count {
            memory.deallocate()
            memory = .allocate(byteCount: size, alignment: 16)
        }
        self.count = count
        return UnsafeMutableRawBufferPointer(rebasing: memory[0..<size])
    }

    /// Sets the size, and returns the memory; its first `kept` bytes stay as they were.
    mutating func resize(to size: Int, keeping kept: Int) -> UnsafeMutableRawBufferPointer {
        if size > memory.count {
            let larger = UnsafeMutableRawBufferPointer.allocate(byteCount: size, alignment: 16)
            larger.copyMemory(from: UnsafeRawBufferPointer(rebasing: memory[0..<kept]))
            memory.deallocate()
            memory = larger
        }
        count = size
        return mutableBytes
    }
}
