package import ClusterInterface

/// Divides a block's body into slabs, each of which is stored in one table row, and maps byte ranges of the body to
/// slices of slabs.
///
/// Slab n starts at byte `n * slabSize`. All but the last slab are full.
package struct BodySlabs: Sendable, Equatable {
    /// The size of the body in bytes.
    package let size: Int
    /// The size of a full slab in bytes.
    package let slabSize: Int

    package init(size: Int, slabSize: Int) {
        precondition(size >= 0 && slabSize > 0, "a body of \(size) bytes in slabs of \(slabSize)")
        self.size = size
        self.slabSize = slabSize
    }

    /// The byte range of each slab within the body, in order; empty for an empty body.
    package var slabs: [Range<Int>] {
        stride(from: 0, to: size, by: slabSize).map { $0..<min($0 + slabSize, size) }
    }

    /// The slices that make up the ranges, in the order of the ranges.
    ///
    /// - Throws: ``StoreError/missing(_:)`` for a range outside of the body.
    package func slices(of ranges: [Range<Int>]) throws(StoreError) -> [SlabSlice] {
        var slices: [SlabSlice] = []
        slices.reserveCapacity(ranges.count)
        for (index, range) in ranges.enumerated() {
            guard range.lowerBound >= 0, range.upperBound <= size else {
                throw .missing("bytes \(range) of a block of \(size) bytes")
            }
            var position = range.lowerBound
            while position < range.upperBound {
                let slab = position / slabSize
                let offset = position - slab * slabSize
                let length = min(slabSize - offset, range.upperBound - position)
                slices.append(
                    SlabSlice(rangeIndex: index, slab: slab, offset: offset, length: length)
                )
                position += length
            }
        }
        return slices
    }
}

/// A byte range of one slab.
package struct SlabSlice: Sendable, Equatable {
    /// The index of the requested byte range that this slice is a part of.
    package var rangeIndex: Int
    package var slab: Int
    /// The offset in the slab, in bytes.
    package var offset: Int
    /// The length in bytes, never 0.
    package var length: Int
}
