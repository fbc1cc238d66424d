/// Counts active series in batches, so that writes are not blocked for the whole count.
extension Head {
    /// The range of all series numbers; some numbers in it may be unused.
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
