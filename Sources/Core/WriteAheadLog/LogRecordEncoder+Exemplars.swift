public import MetricsModel

extension LogRecordEncoder {
    /// Encodes ``LogRecord/exemplars(tenant:_:)``; the labels of each series are written once.
    public static func exemplars(_ exemplars: [LoggedExemplar], tenant: TenantID) -> [UInt8] {
        var numbers: [Labels: UInt64] = [:]
        var numbersByAddress: [UInt: UInt64] = [:]
        var keys: [UInt8] = []
        var entries: [UInt8] = []
        var timestamp: Int64 = 0
        func number(of series: Labels) -> UInt64 {
            if let known = numbers[series] { return known }
            numbers[series] = UInt64(numbers.count)
            keys.appendVarint(UInt64(series.key.count))
            keys.append(contentsOf: series.key)
            return UInt64(numbers.count - 1)
        }
        for logged in exemplars {
            let address = logged.seriesAddress
            let series = numbersByAddress[address] ?? number(of: logged.series)
            numbersByAddress[address] = series
            entries.appendVarint(series)
            ExemplarBytes.append(logged.exemplar, after: timestamp, to: &entries)
            timestamp = logged.exemplar.timestamp
        }
        var record = start(
            .exemplars,
            tenant: tenant,
            capacity: keys.count + entries.count + 10
        )
        record.appendVarint(UInt64(numbers.count))
        record.append(contentsOf: keys)
        record.appendVarint(UInt64(exemplars.count))
        record.append(contentsOf: entries)
        return record
    }

    /// Encodes ``LogRecord/metadata(tenant:_:)``.
    public static func metadata(_ entries: [SeenMetadata], tenant: TenantID) -> [UInt8] {
        var record = start(.metadata, tenant: tenant, capacity: 128 * entries.count + 5)
        record.appendVarint(UInt64(entries.count))
        for entry in entries {
            record.appendVarint(ZigZag.encode(entry.lastSeen))
            MetadataBytes.append(entry.metadata, to: &record)
        }
        return record
    }
}
