package import MetricsModel

extension LogRecordEncoder {
    /// Encodes a ``LogRecord/samples(_:)`` record that contains only ``LoggedSamples/withdrawn``.
    package static func withdrawal(_ withdrawn: WithdrawnSamples, tenant: TenantID) -> [UInt8] {
        let samples = withdrawn.samples
        var record = start(.withdrawal, tenant: tenant, capacity: 16 * samples.count + 20)
        record.append(withdrawn.series)
        record.appendVarint(UInt64(samples.timestamps.count))
        for (time, value) in zip(samples.timestamps, samples.values) {
            record.appendSignedVarint(time)
            record.appendFixed(value.bitPattern)
        }
        record.appendVarint(UInt64(samples.histograms.timestamps.count))
        for (time, histogram) in zip(samples.histograms.timestamps, samples.histograms.values) {
            record.appendSignedVarint(time)
            HistogramBytes.append(histogram, to: &record)
        }
        return record
    }
}

extension RecordScanner {
    mutating func withdrawn() throws(LogRecordError) -> WithdrawnSamples {
        var withdrawn = WithdrawnSamples(series: try fingerprint())
        for _ in 0..<(try count(minimumSize: 9)) {
            withdrawn.samples.timestamps.append(try signedVarint())
            withdrawn.samples.values.append(Double(bitPattern: try fixed64()))
        }
        for _ in 0..<(try count(minimumSize: 2)) {
            withdrawn.samples.histograms.timestamps.append(try signedVarint())
            withdrawn.samples.histograms.values.append(try histogram())
        }
        return withdrawn
    }
}
