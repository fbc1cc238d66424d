internal import MetricsModel

/// Reads the delta-encoded series reference and timestamps that precede each sample in a WAL record.
struct EntryTimes {
    private let hasStarts: Bool
    private var first: (reference: UInt64, timestamp: Int64, start: Int64)?
    private(set) var reference: UInt64 = 0
    private(set) var timestamp: Int64 = 0
    private var start: Int64 = 0

    init(hasStarts: Bool) { self.hasStarts = hasStarts }

    /// Reads the series reference and the timestamps of the next sample.
    ///
    /// - Returns: false if the record has a header but no samples.
    mutating func read(from reader: inout FieldReader) throws(PrometheusFormatError) -> Bool {
        guard let first else { return try readFirst(from: &reader) }
        let base = hasStarts ? reference : first.reference
        reference = base &+ UInt64(bitPattern: try reader.signedVarint())
        timestamp = first.timestamp &+ (try reader.signedVarint())
        guard hasStarts else { return true }
        switch try reader.byte() {
        case 0: start = 0
        case 1: break
        case 2: start = first.start &+ (try reader.signedVarint())
        case let mark: throw reader.failure("the mark \(mark) of a start timestamp is unknown")
        }
        return true
    }

    private mutating func readFirst(
        from reader: inout FieldReader
    ) throws(PrometheusFormatError) -> Bool {
        guard hasStarts else {
            first = (try reader.bigEndian(UInt64.self), try reader.bigEndian(Int64.self), 0)
            guard reader.remaining > 0 else { return false }
            return try read(from: &reader)
        }
        reference = UInt64(bitPattern: try reader.signedVarint())
        timestamp = try reader.signedVarint()
        start = try reader.signedVarint()
        first = (reference, timestamp, start)
        return true
    }

    func entry<Value>(_ value: Value) -> PrometheusLogRecord.Entry<Value> {
        PrometheusLogRecord.Entry(
            reference: reference,
            timestamp: timestamp,
            start: start,
            value: value
        )
    }
}
