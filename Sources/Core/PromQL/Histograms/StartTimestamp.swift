/// Finds resets between two samples by their start timestamps, which are in milliseconds, 0 if unknown.
enum StartTimestamp {
    /// Whether the counter was reset after the previous sample.
    ///
    /// If `start` equals the time of the previous sample, it indicates a reset only if the previous sample has a known
    /// start timestamp. If the previous sample has none, this value of `start` only says that the true start of the
    /// counter is unknown. An unchanged start timestamp is never a reset, even if it is later than the previous sample.
    static func isReset(
        start: Int64,
        at time: Int64,
        previousStart: Int64,
        previousTime: Int64
    ) -> Bool {
        guard start != previousStart else { return false }
        guard start != 0, start < time, start >= previousTime else { return false }
        guard start == previousTime else { return true }
        return previousStart != 0 && previousStart < previousTime
    }

    /// Whether a sample's start timestamp has changed and is earlier than the time of the previous sample.
    static func isOverlap(start: Int64, previousStart: Int64, previousTime: Int64) -> Bool {
        start != 0 && start < previousTime && start != previousStart
    }
}
