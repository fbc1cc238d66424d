/// The settings that determine how a head divides samples into chunks.
public struct HeadSettings: Sendable, Equatable {
    /// Length in milliseconds of the windows that blocks cover.
    ///
    /// No chunk crosses a multiple of it.
    public var windowDuration: Int64 = 2 * 3600 * 1000
    /// The maximum number of samples of an open chunk, 1 … 65,535.
    ///
    /// A sample takes two to three times as much memory in an open chunk as in a closed chunk.
    public var samplesPerChunk = 120
    /// When a series has this many closed chunks in a window, they are merged into one; 1 switches merging off.
    ///
    /// Merging four chunks of 120 samples saves a sixth of their bytes, three headers and half of the time to
    /// read them, and costs 8 ns a sample.
    public var chunksPerMerge = 4
    /// The number of different lengths that a series' first chunk in a window can have.
    ///
    /// Most series begin a window at the same time, and would all close their chunks at once if the chunks had the same
    /// length. To avoid this, the first chunk is shortened by `0..<firstChunkSpread` samples, but never to zero. The
    /// amount depends on the `instance` label. The series of one scrape target thus deliberately get the same length,
    /// because chunks with the same timestamps are faster to read.
    public var firstChunkSpread = 90

    public init() {}

    /// The maximum number of samples for a new open chunk.
    ///
    /// - Parameter place: A number that decides by how much the first chunk of a window is shortened. It can be any
    ///   number that is evenly distributed over the scrape targets.
    func sampleLimit(isFirstOfWindow: Bool, place: @autoclosure () -> UInt32) -> Int {
        let spread = min(firstChunkSpread, samplesPerChunk)
        guard isFirstOfWindow, spread > 1 else { return samplesPerChunk }
        return samplesPerChunk - Int(place() % UInt32(spread))
    }

    /// The start of the window that a timestamp is in.
    func windowStart(of timestamp: Int64) -> Int64 {
        let remainder = timestamp % windowDuration
        let below = remainder < 0 ? remainder + windowDuration : remainder
        let (start, overflow) = timestamp.subtractingReportingOverflow(below)
        return overflow ? .min : start
    }

    /// The exclusive end of a window, clamped to `Int64.max`.
    func windowEnd(ofStart start: Int64) -> Int64 {
        // The start of the earliest window is clamped to `Int64.min`, so adding the duration could give a wrong end.
        // Use the first multiple of the duration above `Int64.min` instead.
        guard start != .min else {
            let remainder = Int64.min % windowDuration
            return remainder == 0 ? .min + windowDuration : .min - remainder
        }
        let (end, overflow) = start.addingReportingOverflow(windowDuration)
        return overflow ? .max : end
    }
}
