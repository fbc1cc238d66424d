import MetricsModel
import RemoteWrite
import TestSupport

/// A body that is not a remote-write request, and the status with which a server refuses it.
package struct MalformedWrite {
    package let body: [UInt8]
    package let status: Int

    package static var all: [MalformedWrite] {
        (damaged + wrongLengths).map { MalformedWrite(body: $0, status: 400) }
            + bombs.map { MalformedWrite(body: $0, status: 413) }
    }

    /// Random bytes, compressed or not, and valid bodies without their end.
    private static var damaged: [[UInt8]] {
        var request = WriteRequestEncoder()
        for number in 0..<50 {
            request.add(["__name__": "never", "n": "\(number)"], timestamp: Moment.now, value: 1)
        }
        let whole = request.compressed()
        var random = SeededGenerator(seed: 5)
        return (0..<20).flatMap { _ -> [[UInt8]] in
            var garbage = (0..<Int.random(in: 2...4000, using: &random)).map { _ in
                UInt8.random(in: 0...255, using: &random)
            }
            // This byte ends snappy's length varint, which keeps the declared size below the limit.
            garbage[1] &= 0x7f
            let cut = Int.random(in: 1..<whole.count, using: &random)
            return [garbage, SnappyBlock.compress(garbage), Array(whole[..<cut])]
        }
    }

    /// Bodies whose length varints are unterminated, or declare more bytes than there are.
    private static var wrongLengths: [[UInt8]] {
        [
            [0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 1],
            SnappyBlock.compress([0x0a, 0xff, 0xff, 0xff, 0xff, 0x07, 1, 2, 3]),
            SnappyBlock.compress([0x0a] + [UInt8](repeating: 0xff, count: 30)),
        ]
    }

    /// Bodies that declare 4 GiB and 101 MiB after decompression.
    private static var bombs: [[UInt8]] {
        [
            [0xff, 0xff, 0xff, 0xff, 0x0f, 0, 1, 2, 3],
            SnappyBlock.compress([UInt8](repeating: 0, count: 101 << 20)),
        ]
    }
}
