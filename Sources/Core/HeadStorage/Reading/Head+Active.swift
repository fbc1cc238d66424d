/// Counts the series that still get samples, in parts, so that no write waits for all of them.
extension Head {
    /// The numbers that series have; some may be free.
    public var seriesNumbers: Range<Int> { 0..<records.count }

    /// Counts the series with a sample since a time.
    ///
    /// - Parameters:
    ///   - time: Milliseconds since the Unix epoch.
    ///   - numbers: Only series with these numbers are counted.
    public func activeCount(since time: Int64, in numbers: Range<Int>) -> Int {
        numbers.clamped(to: seriesNumbers).count { number in
            let record = records[UInt32(number)]
            return record.pointee.flags.contains(.live) && record.pointee.newest >= time
        }
    }
}
