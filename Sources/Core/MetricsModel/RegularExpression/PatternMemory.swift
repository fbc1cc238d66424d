/// Owns the arrays of a compiled pattern, which matchers such as ``GapMatcher`` read through unsafe pointers.
///
/// Pointers avoid reference counting, which would make a search ten times slower.
final class PatternMemory {
    private var blocks: [UnsafeMutableRawPointer] = []

    deinit { for block in blocks { block.deallocate() } }

    /// Returns a copy that lives as long as this object.
    func copy<Element: BitwiseCopyable>(_ elements: [Element]) -> UnsafeBufferPointer<Element> {
        let block = UnsafeMutablePointer<Element>.allocate(capacity: elements.count)
        blocks.append(UnsafeMutableRawPointer(block))
        for (index, element) in elements.enumerated() { (block + index).initialize(to: element) }
        return UnsafeBufferPointer(start: block, count: elements.count)
    }
}
