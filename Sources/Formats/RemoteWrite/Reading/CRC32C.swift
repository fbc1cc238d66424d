/// The checksum of streamed remote-read responses and of Prometheus' files: CRC-32 with Castagnoli's polynomial (RFC
/// 3720, appendix B.4).
package enum CRC32C {
    /// Eight tables of 256 entries (slicing-by-8); table n gives the effect of a byte followed by n more bytes.
    private static let tables: [UInt32] = {
        var tables: [UInt32] = []
        for byte in 0..<256 as Range<UInt32> {
            var rest = byte
            for _ in 0..<8 { rest = rest & 1 == 0 ? rest >> 1 : rest >> 1 ^ 0x82f6_3b78 }
            tables.append(rest)
        }
        for index in 0..<7 * 256 {
            let shorter: UInt32 = tables[index]
            tables.append(shorter >> 8 ^ tables[Int(shorter & 0xff)])
        }
        return tables
    }()

    package static func checksum(of bytes: [UInt8]) -> UInt32 {
        bytes.withUnsafeBytes { checksum(of: $0) }
    }

    /// - Parameter previous: The checksum of the preceding bytes, if the data is processed in pieces.
    package static func checksum(
        of bytes: UnsafeRawBufferPointer,
        after previous: UInt32 = 0
    ) -> UInt32 {
        tables.withUnsafeBufferPointer { tables in
            var rest = ~previous
            var offset = 0
            while bytes.count &- offset >= 8 {
                let loaded = bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self)
                let word = UInt64(littleEndian: loaded) ^ UInt64(rest)
                @inline(__always) func effect(_ byte: Int) -> UInt32 {
                    let value = UInt8(truncatingIfNeeded: word >> (8 &* byte))
                    let table: Int = (7 &- byte) &* 256
                    return tables[table &+ Int(value)]
                }
                let low = effect(0) ^ effect(1) ^ effect(2) ^ effect(3)
                rest = low ^ effect(4) ^ effect(5) ^ effect(6) ^ effect(7)
                offset &+= 8
            }
            for byte in bytes[offset...] {
                rest = rest >> 8 ^ tables[Int(UInt8(truncatingIfNeeded: rest) ^ byte)]
            }
            return ~rest
        }
    }
}
