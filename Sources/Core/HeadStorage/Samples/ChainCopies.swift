internal import CHashing
internal import Glibc

/// Copies the bytes of many cell chains in an interleaved order.
///
/// The cells of a chain can only be read one after the other, and each has to be fetched from memory. While one chain
/// waits for its next cell, the others are copied.
struct ChainCopies {
    private struct Copy {
        /// The next cell to copy.
        var cell: UInt32
        /// The address to which the bytes of `cell` are copied.
        var target: UnsafeMutableRawPointer
        /// Bytes to copy from this cell on.
        var left: Int
        /// The offset in bytes by which `target` moves after each cell; negative for a reversed chain.
        let stride: Int
    }

    private var copies: [Copy] = []

    /// The maximum number of chains that are copied at once; with more, their memory accesses would delay each other.
    private static let maximumCount = 32

    /// Copies the bytes of a chain in order.
    ///
    /// - Parameters:
    ///   - header: Bytes to skip in the first cell.
    ///   - target: The destination, which must stay valid until ``finish(in:)`` returns. The bytes may not all be there
    ///     before then.
    mutating func add(
        _ first: UInt32,
        header: Int,
        to target: UnsafeMutableRawBufferPointer,
        in arena: borrowing CellArena
    ) {
        guard let base = target.baseAddress else { return }
        let source = arena.address(first)
        let size = min(CellArena.payloadSize - header, target.count)
        memcpy(base, source + header, size)
        guard size < target.count else { return }
        add(
            Copy(
                cell: arena.next(first),
                target: base + size,
                left: target.count - size,
                stride: CellArena.payloadSize
            ),
            in: arena
        )
    }

    /// Copies the payloads of a chain of `count` full cells so that the chain's first cell comes last in `target`.
    ///
    /// - Parameter target: The destination, which must stay valid until ``finish(in:)`` returns. The bytes may not all
    ///   be there before then.
    mutating func add(
        reversed first: UInt32,
        count: Int,
        to target: UnsafeMutableRawPointer,
        in arena: borrowing CellArena
    ) {
        guard count > 0 else { return }
        add(
            Copy(
                cell: first,
                target: target + (count - 1) * CellArena.payloadSize,
                left: count * CellArena.payloadSize,
                stride: -CellArena.payloadSize
            ),
            in: arena
        )
    }

    private mutating func add(_ copy: Copy, in arena: borrowing CellArena) {
        arena.prefetch(copy.cell)
        copies.append(copy)
        while copies.count >= Self.maximumCount { advance(in: arena) }
    }

    /// Completes all pending copies.
    mutating func finish(in arena: borrowing CellArena) {
        while !copies.isEmpty { advance(in: arena) }
    }

    /// Copies one cell of each chain.
    private mutating func advance(in arena: borrowing CellArena) {
        var kept = 0
        copies.withUnsafeMutableBufferPointer { copies in
            for index in copies.indices {
                var copy = copies[index]
                let source = arena.address(copy.cell)
                if copy.left >= CellArena.payloadSize {
                    // Two overlapping copies of 32 bytes cover the 60 bytes of payload without a call to `memcpy`.
                    let start = source.load(as: SIMD32<UInt8>.self)
                    let rest = source.loadUnaligned(fromByteOffset: 28, as: SIMD32<UInt8>.self)
                    copy.target.storeBytes(of: start, as: SIMD32<UInt8>.self)
                    copy.target.storeBytes(of: rest, toByteOffset: 28, as: SIMD32<UInt8>.self)
                } else {
                    memcpy(copy.target, source, copy.left)
                }
                copy.left -= CellArena.payloadSize
                guard copy.left > 0 else { continue }
                copy.cell = source.load(fromByteOffset: CellArena.payloadSize, as: UInt32.self)
                copy.target += copy.stride
                arena.prefetch(copy.cell)
                copies[kept] = copy
                kept += 1
            }
        }
        copies.removeLast(copies.count - kept)
    }
}
