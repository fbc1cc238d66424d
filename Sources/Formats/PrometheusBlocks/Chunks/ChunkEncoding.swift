/// The chunk encodings of Prometheus; the raw value is the encoding byte.
package enum ChunkEncoding: UInt8, Sendable, CaseIterable {
    case xor = 1
    case histogram = 2
    case floatHistogram = 3
    /// Floats, with start timestamps.
    case xor2 = 4
    case histogramWithStart = 5
    case floatHistogramWithStart = 6
}
