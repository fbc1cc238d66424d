internal import MetricsModel

/// The deletions that are recorded in a block; the deleted samples are still in its chunks.
struct Tombstones {
    /// The deleted ranges, by the reference of the series in the index.
    private var ranges: [UInt64: [ClosedRange<Int64>]] = [:]

    /// The maximum file size in bytes, enough for a few million tombstones, which are all kept in memory.
    static let maximumSize = 64 << 20
    private static let headerSize = 5

    init() {}

    init(_ source: any ByteSource) throws(PrometheusFormatError) {
        guard source.size <= Self.maximumSize else {
            throw source.failure("the file has more than \(Self.maximumSize) bytes", at: 0)
        }
        let window = SourceWindow(source)
        _ = try window.version(afterMagic: PrometheusBlockLayout.tombstonesMagic, known: 1...1)
        let entries = Self.headerSize..<max(Self.headerSize, source.size - 4)
        try window.verify(entries, of: "the deletions")
        try window.fields(at: entries.lowerBound, count: entries.count) {
            reader throws(PrometheusFormatError) in
            while reader.remaining > 0 {
                let reference = try reader.varint()
                let (first, last) = (try reader.signedVarint(), try reader.signedVarint())
                if first <= last { ranges[reference, default: []].append(first...last) }
            }
        }
    }

    func times(of reference: UInt32) -> DeletedTimes? {
        ranges[UInt64(reference)].map(DeletedTimes.init)
    }
}
