internal import MetricsModel

/// Writes floats with start timestamps as a Prometheus chunk in the XOR2 encoding.
struct XOR2Writer {
    private var bits: BitWriter
    /// The XOR state, relative to the last value that is not a staleness marker.
    private var difference = XORDifference(after: 0)

    /// - Parameter range: The indexes of 1…``PrometheusChunk/maximumCount`` floats.
    static func chunk(
        _ samples: SampleColumns,
        _ range: Range<Int>,
        _ starts: StartFields
    ) -> PrometheusChunk {
        var writer = Self(
            bits: BitWriter(header: PrometheusChunk.count(range.count) + [starts.header])
        )
        let times = samples.timestamps
        for index in range {
            let value = samples.values[index]
            switch index - range.lowerBound {
            case 0: writer.write(first: times[index], value)
            case 1: writer.write(step: times[index] &- times[index - 1], value)
            default:
                let change = times[index] &- 2 &* times[index - 1] &+ times[index - 2]
                writer.write(changeOfStep: change, value)
            }
            starts.write(index, to: &writer.bits)
        }
        return PrometheusChunk(
            encoding: .floatsWithStarts,
            minTime: times[range.lowerBound],
            maxTime: times[range.upperBound - 1],
            bytes: writer.bits.finish()
        )
    }

    private mutating func write(first time: Int64, _ value: Double) {
        var field: [UInt8] = []
        field.appendSignedVarint(time)
        bits.write(bytes: field)
        bits.write(value)
        if !StaleMarker.isMarker(value) { difference = XORDifference(after: value) }
    }

    private mutating func write(step: Int64, _ value: Double) {
        var field: [UInt8] = []
        field.appendVarint(UInt64(bitPattern: step))
        bits.write(bytes: field)
        write(value)
    }

    /// Writes a sample; if the time step is unchanged, one code covers both timestamp and value.
    private mutating func write(changeOfStep change: Int64, _ value: Double) {
        if change == 0 {
            guard !StaleMarker.isMarker(value) else { return bits.write(0b11111, bits: 5) }
            return difference.write(value, lastWindow: (0b100, 3), newWindow: (0b101, 3), to: &bits)
        }
        let (code, codeWidth, width): (UInt64, Int, Int) =
            switch change {
            case -(1 << 12)..<1 << 12: (0b110, 3, 13)
            case -(1 << 19)..<1 << 19: (0b1110, 4, 20)
            default: (0b11110, 5, 64)
            }
        bits.write(code, bits: codeWidth)
        bits.write(UInt64(bitPattern: change), bits: width)
        write(value)
    }

    private mutating func write(_ value: Double) {
        guard !StaleMarker.isMarker(value) else { return bits.write(0b111, bits: 3) }
        difference.write(value, newWindow: (0b110, 3), to: &bits)
    }
}
