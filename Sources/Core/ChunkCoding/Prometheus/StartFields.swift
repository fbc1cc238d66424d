internal import MetricsModel

/// Writes the start timestamps of a Prometheus chunk, each after its sample.
///
/// After the first sample, the field is omitted until the start timestamp first changes. A start timestamp that never
/// changes is therefore stored only once.
struct StartFields {
    private let starts: [Int64]
    private let timestamps: [Int64]
    private let first: Int
    /// The index of the first sample whose start differs from the one before.
    private let firstChange: Int?

    /// Prepares the start timestamps of the samples in `range`; nil if none of these samples has a start timestamp.
    ///
    /// - Parameter range: The indexes of at most 127 samples.
    init?(_ starts: [Int64], _ timestamps: [Int64], in range: Range<Int>) {
        guard !starts.isEmpty, starts[range].contains(where: { $0 != 0 }) else { return nil }
        self.starts = starts
        self.timestamps = timestamps
        first = range.lowerBound
        firstChange = range.dropFirst().first { starts[$0] != starts[$0 - 1] }
    }

    /// The header byte for start timestamps.
    ///
    /// Bit 7 is set if the first sample has a start timestamp. Bits 6–0 hold the index in the chunk of the first
    /// change, or 0 if there is none.
    var header: UInt8 { (starts[first] == 0 ? 0 : 0x80) | UInt8((firstChange ?? first) - first) }

    func write(_ index: Int, to bits: inout BitWriter) {
        if index == first, starts[index] != 0 {
            var field: [UInt8] = []
            field.appendSignedVarint(timestamps[index] &- starts[index])
            bits.write(bytes: field)
        }
        guard let firstChange, index >= firstChange else { return }
        bits.write(variable: distance(index) &- (index > firstChange ? distance(index - 1) : 0))
    }

    /// The previous sample's timestamp minus this sample's start timestamp.
    ///
    /// It is 0 for a delta sample whose interval starts exactly at the previous sample.
    private func distance(_ index: Int) -> Int64 { timestamps[index - 1] &- starts[index] }
}
