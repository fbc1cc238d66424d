/// The file names and constants of Prometheus' block format.
///
/// Numbers of fixed width are big-endian in all files.
package enum PrometheusBlockLayout {
    package static let metaFile = "meta.json"
    package static let indexFile = "index"
    package static let tombstonesFile = "tombstones"
    package static let chunksFolder = "chunks"

    package static let indexMagic: UInt32 = 0xBAAA_D700
    package static let chunksMagic: UInt32 = 0x85BD_40DD
    package static let tombstonesMagic: UInt32 = 0x0130_BA30

    /// The size in bytes of the table of contents at the end of an index: six offsets and a checksum.
    package static let tocSize = 52
    /// The factor that turns a series reference into its offset, from version 2 of the index on.
    package static let seriesAlignment = 16

    /// The path of a chunk file within its block.
    ///
    /// - Parameter number: Zero-based, as in chunk references; file names start at 1.
    package static func chunkFile(number: Int) -> String {
        let digits = String(number + 1)
        return chunksFolder + "/" + String(repeating: "0", count: max(0, 6 - digits.count)) + digits
    }

    /// Whether a name is a ULID: 26 digits of Crockford's base 32, in either case.
    package static func isBlockName(_ name: String) -> Bool {
        name.utf8.count == 26
            && name.uppercased().utf8.allSatisfy("0123456789ABCDEFGHJKMNPQRSTVWXYZ".utf8.contains)
    }
}
