import PrometheusBlocks

struct MemoryFile: ByteSource {
    let name: String
    let bytes: [UInt8]

    var size: Int { bytes.count }

    func read(at offset: Int, into memory: UnsafeMutableRawBufferPointer) {
        bytes.withUnsafeBytes {
            memory.copyMemory(from: .init(rebasing: $0[offset..<offset + memory.count]))
        }
    }
}
