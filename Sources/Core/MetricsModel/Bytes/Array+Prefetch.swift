internal import CHashing

extension Array {
    /// Tells the processor that an element will be read soon.
    @inlinable @inline(__always)
    package func prefetch(_ index: Int) {
        withUnsafeBufferPointer { prefetchMemory(at: $0.baseAddress?.advanced(by: index)) }
    }
}

@usableFromInline
func prefetchMemory(at address: UnsafeRawPointer?) { engram_prefetch(address) }
