internal import MetricsModel

/// Chooses the length of the next request's time range: a day, half a day, a quarter of a day and so on.
struct ReadPace: Equatable {
    /// The length of the next request's time range, in milliseconds.
    private(set) var length = ReadServer.dayLength / 8
    /// The number of responses since a request last exceeded a limit of the server.
    private var calmCount = Self.patience

    /// The shortest time range in milliseconds: a day halved ten times, about 84 s.
    static let minimumLength = ReadServer.dayLength >> 10
    /// The target number of samples per response, which a server can return within seconds.
    private static let usualSampleCount = 16_000_000
    /// How many responses must arrive without hitting a limit before a longer time range is tried again.
    private static let patience = 16

    /// Returns the part of `range` to request first.
    ///
    /// The part ends at the next time that is a multiple of `length`, or at the end of `range` if that is earlier.
    func part(of range: TimeRange) -> TimeRange {
        let passed = (range.start % length + length) % length
        return TimeRange(start: range.start, end: min(range.end, range.start - passed + length))
    }

    /// Shortens ``length`` after the server has refused `range` as too long.
    mutating func refused(_ range: TimeRange) {
        while length >= range.end - range.start, length > Self.minimumLength { length /= 2 }
        calmCount = 0
    }

    /// Adjusts ``length`` to the number of samples that the last request returned.
    mutating func read(sampleCount: Int) {
        calmCount += 1
        if sampleCount > 4 * Self.usualSampleCount {
            // Do not go below 45 minutes. In a shorter time range, the samples of a series would not fill a chunk, and
            // the labels of many series would be sent too often.
            if length > ReadServer.dayLength / 32 { length /= 2 }
        } else if sampleCount < Self.usualSampleCount, calmCount > Self.patience {
            length = min(2 * length, ReadServer.dayLength)
        }
    }
}
