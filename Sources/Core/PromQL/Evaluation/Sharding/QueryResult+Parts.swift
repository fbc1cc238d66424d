package import MetricsModel

/// Encodes the result that a querier has computed for a subset of a range query's steps; the timings are omitted.
extension QueryResult: PartCodable {
    package func write(to writer: inout PartWriter) {
        guard case .matrix(let series) = value else {
            preconditionFailure("only the steps of range queries are divided")
        }
        writer.value(series)
        writer.value(warnings)
        writer.value(infos)
        writer.number(statistics.totalQueryableSamples)
        writer.number(statistics.samplesRead)
        writer.number(statistics.peakSamples)
    }

    package init(from reader: inout PartReader) throws(PartError) {
        self.init(
            value: .matrix(try reader.value()),
            warnings: try reader.value(),
            infos: try reader.value(),
            statistics: QueryStatistics(
                totalQueryableSamples: try reader.number(),
                samplesRead: try reader.number(),
                peakSamples: try reader.number()
            )
        )
    }
}

extension QueryResult.ResultSeries: PartCodable {
    package func write(to writer: inout PartWriter) {
        writer.value(labels)
        writer.numbers(timestamps)
        writer.numbers(values)
        writer.value(histograms.values)
        writer.numbers(histograms.timestamps)
    }

    package init(from reader: inout PartReader) throws(PartError) {
        labels = try reader.value()
        timestamps = try reader.numbers()
        values = try reader.numbers(count: timestamps.count)
        histograms.values = try reader.value()
        histograms.timestamps = try reader.numbers(count: histograms.values.count)
    }
}

extension Labels: PartCodable {
    package func write(to writer: inout PartWriter) { writer.numbers(key) }

    package init(from reader: inout PartReader) throws(PartError) {
        let key: [UInt8] = try reader.numbers()
        do { try self.init(validating: key) } catch { throw .invalid("labels") }
    }
}

/// Unlike `HistogramBytes`, this encoding also supports computed histograms that are not storable.
extension Histogram: PartCodable {
    package func write(to writer: inout PartWriter) {
        writer.number(schema)
        writer.value(resetHint)
        for number in [zeroThreshold, zeroCount, count, sum] { writer.number(number) }
        writer.value(positive)
        writer.value(negative)
        writer.numbers(customBounds)
    }

    package init(from reader: inout PartReader) throws(PartError) {
        self.init(
            schema: try reader.number(),
            resetHint: try reader.value(),
            zeroThreshold: try reader.number(),
            zeroCount: try reader.number(),
            count: try reader.number(),
            sum: try reader.number(),
            positive: try reader.value(),
            negative: try reader.value(),
            customBounds: try reader.numbers()
        )
    }
}

extension Histogram.Buckets: PartCodable {
    package func write(to writer: inout PartWriter) {
        writer.numbers(indexes)
        writer.numbers(counts)
    }

    package init(from reader: inout PartReader) throws(PartError) {
        let indexes: [Int32] = try reader.numbers()
        self.init(indexes: indexes, counts: try reader.numbers(count: indexes.count))
    }
}

extension Histogram.ResetHint: PartCodable {
    package func write(to writer: inout PartWriter) { writer.number(rawValue) }

    package init(from reader: inout PartReader) throws(PartError) {
        guard let hint = Self(rawValue: try reader.number()) else { throw .invalid("reset hint") }
        self = hint
    }
}

extension SourceRange: PartCodable {
    package func write(to writer: inout PartWriter) {
        writer.number(start)
        writer.number(end)
    }

    package init(from reader: inout PartReader) throws(PartError) {
        self.init(start: try reader.number(), end: try reader.number())
        guard start >= 0 else { throw .invalid("position") }
    }
}
