public import MetricsModel

/// Reads the fields of a log record.
typealias RecordScanner = ByteReader<LogRecordError>

extension LogRecordError: ByteReadingError {}

extension RecordScanner {
    /// Reads a histogram.
    mutating func histogram() throws(LogRecordError) -> Histogram {
        do throws(HistogramBytesError) {
            let (histogram, size) = try HistogramBytes.read(rest)
            offset &+= size
            return histogram
        } catch {
            throw .invalidHistogram(error, offset: offset)
        }
    }

    /// Reads a length prefix, and returns that many bytes without copying them.
    mutating func lengthPrefixed() throws(LogRecordError) -> UnsafeRawBufferPointer {
        try take(Int(clamping: try varint()))
    }

    /// Reads an item count.
    ///
    /// Throws if the remaining bytes cannot hold that many items of at least `minimumSize` bytes.
    mutating func count(minimumSize: UInt64) throws(LogRecordError) -> Int {
        let start = offset
        let count = try varint()
        guard count <= UInt64(remaining) / minimumSize else {
            throw .countTooLarge(count, offset: start)
        }
        return Int(count)
    }

    /// Throws if there are bytes after the last field.
    func finish() throws(LogRecordError) {
        guard remaining == 0 else { throw .trailingBytes(count: remaining, offset: offset) }
    }
}
