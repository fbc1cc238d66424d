internal import CHashing
public import ChunkCoding
internal import MetricsModel

extension SeriesPage {
    /// For each series in the page, a hash of its chunks and of the low half of its fingerprint.
    ///
    /// The hash is the same whether or not the page contains labels.
    public var checksums: [UInt64] {
        bytes.withUnsafeBytes { bytes in
            var start = 0
            return zip(fingerprints, ends).map { fingerprint, end in
                let keySize = bytes.loadUnaligned(fromByteOffset: start, as: UInt32.self)
                let chunks = UnsafeRawBufferPointer(
                    rebasing: bytes[(start + 4 + Int(keySize.littleEndian))..<Int(end)]
                )
                start = Int(end)
                // A second hash combines the hash of the chunks with the fingerprint. Using the fingerprint as the seed
                // of the first hash would be slower, because for long inputs XXH3 derives a new secret from each seed.
                let pair = SIMD2(engram_xxh3_64(chunks.baseAddress, chunks.count), fingerprint.low)
                return withUnsafeBytes(of: pair) { engram_xxh3_64($0.baseAddress, $0.count) }
            }
        }
    }
}
