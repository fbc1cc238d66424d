package import MetricsModel

/// Data that was removed from a tenant's head, either by a deletion or to free memory.
package struct LoggedRemoval: Sendable, Equatable {
    /// The exemplars of one series in a time range.
    package struct Exemplars: Sendable, Equatable {
        package var series: Fingerprint
        /// Milliseconds since the Unix epoch.
        package var range: TimeRange

        package init(series: Fingerprint, range: TimeRange) {
            self.series = series
            self.range = range
        }
    }

    /// The series that were removed; they had no samples in memory.
    package var series: [Fingerprint]
    package var exemplars: [Exemplars]
    /// Names of metrics whose metadata was removed.
    package var metadata: [String]

    package init(series: [Fingerprint] = [], exemplars: [Exemplars] = [], metadata: [String] = []) {
        self.series = series
        self.exemplars = exemplars
        self.metadata = metadata
    }

    /// The number of entries in all lists.
    package var count: Int { series.count + exemplars.count + metadata.count }
}

extension LogRecordEncoder {
    /// Encodes a ``LogRecord/samples(_:)`` record that contains only a ``LoggedSamples/removal``.
    package static func removal(_ removal: LoggedRemoval, tenant: TenantID) -> [UInt8] {
        var record = start(.removal, tenant: tenant, capacity: 16 * removal.count + 10)
        record.appendVarint(UInt64(removal.series.count))
        for series in removal.series { record.append(series) }
        record.appendVarint(UInt64(removal.exemplars.count))
        for exemplars in removal.exemplars {
            record.append(exemplars.series)
            record.appendSignedVarint(exemplars.range.start)
            record.appendSignedVarint(exemplars.range.end)
        }
        record.appendVarint(UInt64(removal.metadata.count))
        for name in removal.metadata {
            record.appendVarint(UInt64(name.utf8.count))
            record.append(contentsOf: name.utf8)
        }
        return record
    }
}

extension [UInt8] {
    mutating func append(_ fingerprint: Fingerprint) {
        appendFixed(fingerprint.high)
        appendFixed(fingerprint.low)
    }
}

extension RecordScanner {
    mutating func removal() throws(LogRecordError) -> LoggedRemoval {
        var removal = LoggedRemoval()
        for _ in 0..<(try count(minimumSize: 16)) { removal.series.append(try fingerprint()) }
        for _ in 0..<(try count(minimumSize: 18)) {
            let series = try fingerprint()
            let range = TimeRange(start: try signedVarint(), end: try signedVarint())
            removal.exemplars.append(LoggedRemoval.Exemplars(series: series, range: range))
        }
        for _ in 0..<(try count(minimumSize: 2)) {
            removal.metadata.append(String(decoding: try lengthPrefixed(), as: UTF8.self))
        }
        return removal
    }

    mutating func fingerprint() throws(LogRecordError) -> Fingerprint {
        Fingerprint(high: try fixed64(), low: try fixed64())
    }
}
