internal import MetricsModel

/// Decodes the two encodings of floats.
enum FloatChunks {
    static func decodeXOR(
        _ bytes: UnsafeRawBufferPointer,
        within range: TimeRange,
        into samples: inout SampleColumns
    ) throws(PrometheusFormatError) {
        var bits = BitReader(bytes)
        let count = Int(bits.read(16))
        try bits.check()
        var value = XORValue()
        var (time, step) = (Int64.min, Int64(0))
        for number in 0..<count {
            let previous = time
            if number == 0 {
                time = bits.signedVarint()
                value.pattern = bits.read(64)
            } else {
                step &+= number == 1 ? Int64(bitPattern: bits.varint()) : changeOfStep(&bits)
                time &+= step
                value.read(from: &bits)
            }
            try bits.check()
            if number > 0, try !bits.isLater(time, than: previous) { continue }
            guard time >= range.start else { continue }
            guard time < range.end else { break }
            samples.timestamps.append(time)
            samples.values.append(value.value)
        }
        samples.fillStarts()
    }

    @inline(__always)
    private static func changeOfStep(_ bits: inout BitReader) -> Int64 {
        switch bits.ones(limit: 4) {
        case 0: 0
        case 1: bits.shifted(14)
        case 2: bits.shifted(17)
        case 3: bits.shifted(20)
        default: bits.shifted(64)
        }
    }

    static func decodeXOR2(
        _ bytes: UnsafeRawBufferPointer,
        within range: TimeRange,
        into samples: inout SampleColumns
    ) throws(PrometheusFormatError) {
        var bits = BitReader(bytes)
        let count = Int(bits.read(16))
        var starts = StartTimestamps(header: bits.read(8))
        try bits.check()
        // The last value that was not a staleness marker.
        var base = XORValue()
        var (time, step) = (Int64.min, Int64(0))
        for number in 0..<count {
            let previous = time
            let isStale: Bool
            if number == 0 {
                time = bits.signedVarint()
                let pattern = bits.read(64)
                isStale = pattern == StaleMarker.bits
                if !isStale { base.pattern = pattern }
            } else if number == 1 {
                step = Int64(bitPattern: bits.varint())
                isStale = readValue(&bits, &base)
            } else {
                isStale = readStepAndValue(&bits, &step, &base)
            }
            time &+= step
            starts.read(from: &bits, number: number, time: time, previousTime: previous)
            try bits.check()
            if number > 0, try !bits.isLater(time, than: previous) { continue }
            guard time >= range.start else { continue }
            guard time < range.end else { break }
            let value = isStale ? StaleMarker.value : base.value
            samples.append(timestamp: time, value: value, start: starts.current)
        }
    }

    /// Reads the changes of the time step and of the value into `step` and `base`.
    ///
    /// - Returns: Whether the sample is a staleness marker.
    @inline(__always)
    private static func readStepAndValue(
        _ bits: inout BitReader,
        _ step: inout Int64,
        _ base: inout XORValue
    ) -> Bool {
        switch bits.ones(limit: 5) {
        case 0: return false
        case 1:
            let hasWindow = bits.read(1) == 1
            base.readDifference(from: &bits, hasWindow: hasWindow)
            return false
        case 2: step &+= bits.twosComplement(13)
        case 3: step &+= bits.twosComplement(20)
        case 4: step &+= bits.twosComplement(64)
        default: return true
        }
        return readValue(&bits, &base)
    }

    /// - Returns: Whether the sample is a staleness marker.
    @inline(__always)
    private static func readValue(_ bits: inout BitReader, _ base: inout XORValue) -> Bool {
        let prefix = bits.ones(limit: 3)
        if prefix == 1 || prefix == 2 { base.readDifference(from: &bits, hasWindow: prefix == 2) }
        return prefix == 3
    }
}
