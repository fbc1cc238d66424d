/// Reads the start timestamps of a chunk, each of which is encoded directly after its sample.
struct StartTimestamps {
    private let firstHasOne: Bool
    /// The index of the first sample whose start timestamp may differ from that of the previous sample; 0 if the start
    /// timestamp never changes.
    private let firstChange: Int
    /// The timestamp of the previous sample minus the current start timestamp.
    private var distance: Int64 = 0
    /// The current start timestamp; 0 if unknown.
    private(set) var current: Int64 = 0

    /// - Parameter header: The byte of the chunk's header that describes the start timestamps; 0 for encodings without
    ///   them.
    init(header: UInt64) {
        firstHasOne = header & 0x80 != 0
        firstChange = Int(header & 0x7f)
    }

    /// - Parameter number: The index of the sample in its chunk, from 0.
    @inline(__always)
    mutating func read(from bits: inout BitReader, number: Int, time: Int64, previousTime: Int64) {
        if number == 0 {
            if firstHasOne { current = time &- bits.signedVarint() }
        } else if firstChange > 0, number >= firstChange {
            distance &+= bits.variableSigned()
            current = previousTime &- distance
        }
    }
}
