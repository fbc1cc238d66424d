/// Records and segments of Prometheus' log.
package enum MadeUpLog {
    package static let pageSize = 32 << 10

    /// - Parameter flags: The bits for the compression that the records already have.
    package static func segment(_ records: [[UInt8]], flags: UInt8 = 0) -> [UInt8] {
        PrometheusBytes.make { segment in
            for record in records {
                var rest = record[...]
                var isFirst = true
                repeat {
                    while pageSize - segment.bytes.count % pageSize < 7 { segment.bytes.append(0) }
                    let data = Array(rest.prefix(pageSize - segment.bytes.count % pageSize - 7))
                    rest = rest.dropFirst(data.count)
                    let type: UInt8 = isFirst ? (rest.isEmpty ? 1 : 2) : (rest.isEmpty ? 4 : 3)
                    segment.fixed(type | flags)
                    segment.fixed(UInt16(data.count))
                    segment.fixed(PrometheusBytes.checksum(data))
                    segment.bytes += data
                    isFirst = false
                } while !rest.isEmpty
            }
        }
    }

    package static func series(_ reference: UInt64, _ labels: [(String, String)]) -> [UInt8] {
        record(1) {
            $0.fixed(reference)
            $0.labels(labels)
        }
    }

    package static func floats(
        _ samples: [(reference: Int64, time: Int64, value: Double)]
    ) -> [UInt8] {
        record(2) { record in
            guard let first = samples.first else { return }
            record.fixed(first.reference)
            record.fixed(first.time)
            for sample in samples {
                record.signed(sample.reference &- first.reference)
                record.signed(sample.time &- first.time)
                record.fixed(sample.value.bitPattern)
            }
        }
    }

    package static func deletion(_ reference: UInt64, _ times: ClosedRange<Int64>) -> [UInt8] {
        record(3) {
            $0.fixed(reference)
            $0.signed(times.lowerBound)
            $0.signed(times.upperBound)
        }
    }

    package static func exemplar(
        _ reference: Int64,
        at time: Int64,
        _ value: Double,
        trace: String
    ) -> [UInt8] {
        [4] + floats([(reference, time, value)]).dropFirst()
            + PrometheusBytes.make { $0.labels([("trace_id", trace)]) }
    }

    package static func metadata(
        _ reference: UInt64,
        kind: UInt8,
        help: String,
        unit: String
    ) -> [UInt8] {
        record(6) {
            $0.unsigned(reference)
            $0.fixed(kind)
            $0.labels([("UNIT", unit), ("HELP", help)])
        }
    }

    /// An integer histogram with a start timestamp, whose buckets from index 1 on have the counts 2, 3 and 1.
    package static func histogram(
        _ reference: Int64,
        at time: Int64,
        start: Int64,
        schema: Int64 = 0
    ) -> [UInt8] {
        record(12) { record in
            for number in [reference, time, start] { record.signed(number) }
            record.fixed(UInt8(2))
            record.signed(schema)
            record.fixed(0.5.bitPattern)
            record.bytes += [4, 10]
            record.fixed(20.0.bitPattern)
            // One positive span, no negative spans, and the delta-encoded bucket counts.
            record.bytes += [1, 2, 3, 0, 3, 4, 2, 3, 0]
        }
    }

    package static func record(_ type: UInt8, _ write: (inout PrometheusBytes) -> Void) -> [UInt8] {
        [type] + PrometheusBytes.make(write)
    }
}
