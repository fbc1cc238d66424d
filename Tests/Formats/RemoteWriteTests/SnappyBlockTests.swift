import RemoteWrite
import TestSupport
import Testing

@Suite struct SnappyBlockTests {
    @Test(arguments: [0, 1, 100, 70_000])
    func `blocks decompress to what was compressed`(count: Int) throws {
        var writer = WireWriter()
        writer.message(1, (0..<count).map { UInt8(truncatingIfNeeded: $0 / 7) })
        var buffer = ReusableBuffer()
        #expect(Self.decompress(writer.compressed, into: &buffer) == nil)
        #expect(Array(buffer.bytes) == writer.bytes)
        #expect(Self.decompress([0], into: &buffer) == nil)
        #expect(buffer.bytes.isEmpty)
    }

    /// A library compresses the bytes, so that our decoder is tested against an independent encoder.
    @Test(arguments: Effort.seeds(0..<200))
    func `bytes with repetitions of every distance and length return`(
        seed: Int
    ) throws {
        var random = SeededGenerator(seed: UInt64(seed))
        var bytes: [UInt8] = []
        let size = Int.random(in: 1...[100, 3000, 200_000][seed % 3], using: &random)
        while bytes.count < size {
            if bytes.isEmpty || Bool.random(using: &random) {
                let count = Int.random(
                    in: 1...[3, 70, 500].randomElement(using: &random)!,
                    using: &random
                )
                bytes += (0..<count).map { _ in UInt8.random(in: .min ... .max, using: &random) }
            } else {
                let distance = min(
                    bytes.count,
                    [1, 7, 15, 16, 17, 40, 3000, 70_000].randomElement(using: &random)!
                )
                let start = bytes.count - distance
                for place in 0..<Int.random(in: 4...200, using: &random) {
                    bytes.append(bytes[start + place])
                }
            }
        }
        var buffer = ReusableBuffer()
        var block = SnappyBlock.compress(bytes)
        #expect(Self.decompress(block, into: &buffer) == nil)
        #expect(Array(buffer.bytes) == bytes)
        block.removeLast()
        #expect(Self.decompress(block, into: &buffer) != nil)
    }

    @Test func `copies from before the start and beyond the end are refused`() {
        // Each block declares 200 bytes, and has a literal of 4 bytes and then an invalid copy. `rest` makes the input
        // long enough for the decoder's fast path.
        let rest = [UInt8](repeating: 0, count: 100)
        var buffer = ReusableBuffer()
        for copy in [
            [0b1111_1110, 5, 0], [0b1111_1110, 0, 0], [0b0000_0001, 9], [0b1111_1111, 0, 0, 1, 0],
        ] as [[UInt8]] {
            let block = [200, 1, 0b0000_1100, 1, 2, 3, 4] + copy + rest
            #expect(Self.decompress(block, into: &buffer) == .corrupt)
        }
        // The block declares 100 bytes, but its copies of 64 bytes each produce more than that.
        let copies = [UInt8]((0..<40).flatMap { _ in [0b1111_1110, 4, 0] as [UInt8] })
        #expect(
            Self.decompress([100, 0b0000_1100, 1, 2, 3, 4] + copies, into: &buffer) == .corrupt
        )
    }

    @Test func `the declared size is checked before memory is allocated`() {
        var buffer = ReusableBuffer()
        let bomb: [UInt8] = [0xff, 0xff, 0xff, 0xff, 0x0f, 0]
        #expect(
            Self.decompress(bomb, into: &buffer)
                == .tooLarge(declared: Int(UInt32.max), limit: 1 << 20)
        )
        // This declared size is within the limit, but no block of four bytes can decompress to so much.
        #expect(
            Self.decompress([0x80, 0x80, 0x10, 0], into: &buffer)
                == .implausibleSize(declared: 1 << 18, compressed: 4)
        )
        #expect(buffer.capacity == 0)
    }

    @Test(
        arguments: [
            ([], SnappyError.missingSize), ([0x80], .missingSize),
            ([0xff, 0xff, 0xff, 0xff, 0xff, 1], .missingSize),
            ([0xff, 0xff, 0xff, 0xff, 0x7f], .missingSize),
            ([4, 0, 1], .corrupt), ([0, 0], .corrupt), ([3], .corrupt),
            (
                [0xff, 0x06, 0x00, 0x00, 0x73, 0x4e, 0x61, 0x50, 0x70, 0x59],
                .implausibleSize(declared: 895, compressed: 10)
            ),
        ] as [([UInt8], SnappyError)]
    )
    func `bytes that are not a block are refused`(block: [UInt8], error: SnappyError) {
        var buffer = ReusableBuffer()
        #expect(Self.decompress(block, into: &buffer) == error)
    }

    private static func decompress(
        _ block: [UInt8],
        into buffer: inout ReusableBuffer
    ) -> SnappyError? {
        block.withUnsafeBytes { block in
            do throws(SnappyError) {
                try SnappyBlock.decompress(block, limit: 1 << 20, into: &buffer)
                return nil
            } catch {
                return error
            }
        }
    }
}
