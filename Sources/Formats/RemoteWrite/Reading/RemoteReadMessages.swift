package import MetricsModel

/// Encodes remote-read responses, series by series.
package enum RemoteReadMessages {
    /// Encodes one series as an element of the repeated series field of a `prometheus.QueryResult`.
    package static func series(_ labels: Labels, _ samples: SampleColumns) -> [UInt8] {
        series(labels, samples, check: {})
    }

    /// Encodes one series like ``series(_:_:)``, and calls `check` after every 8192 floats or 1024 histograms.
    package static func series(
        _ labels: Labels,
        _ samples: SampleColumns,
        check: () throws -> Void
    ) rethrows -> [UInt8] {
        var result = MessageWriter()
        try result.message(1) { series in
            series.raw(labels.key)
            let floats = zip(samples.timestamps, samples.values)
            for (index, (timestamp, value)) in floats.enumerated() {
                if index > 0, index.isMultiple(of: 8192) { try check() }
                series.message(2) { sample in
                    sample.double(1, value)
                    sample.varint(2, UInt64(bitPattern: timestamp))
                }
            }
            let histograms = zip(samples.histograms.timestamps, samples.histograms.values)
            for (index, (timestamp, histogram)) in histograms.enumerated() {
                if index > 0, index.isMultiple(of: 1024) { try check() }
                series.message(4) { write(histogram, timestamp, to: &$0) }
            }
        }
        return result.bytes
    }

    /// Encodes a histogram as a float histogram, because Engram keeps all counts as floats.
    private static func write(
        _ histogram: Histogram,
        _ timestamp: Int64,
        to message: inout MessageWriter
    ) {
        message.double(2, histogram.count)
        message.double(3, histogram.sum)
        message.signedVarint(4, Int64(histogram.schema))
        message.double(5, histogram.zeroThreshold)
        message.double(7, histogram.zeroCount)
        for (buckets, spans, counts) in [
            (histogram.negative, 8, 10), (histogram.positive, 11, 13),
        ] as [(Histogram.Buckets, UInt64, UInt64)] {
            for span in buckets.spans {
                message.message(spans) {
                    $0.signedVarint(1, Int64(span.offset))
                    $0.varint(2, UInt64(span.length))
                }
            }
            message.doubles(counts, buckets.counts)
        }
        message.varint(14, UInt64(histogram.resetHint.rawValue))
        message.varint(15, UInt64(bitPattern: timestamp))
        message.doubles(16, histogram.customBounds)
    }

    /// Returns the protobuf tag and length that precede the result of one query in a `prometheus.ReadResponse`.
    ///
    /// - Parameter size: The size of the encoded result in bytes.
    package static func beginning(ofResultWith size: Int) -> [UInt8] {
        var field: [UInt8] = [0x0a]
        field.appendVarint(UInt64(size))
        return field
    }

    /// A chunk of a streamed response.
    package struct Chunk {
        /// The timestamp of the first sample, in milliseconds; `maxTime` is that of the last sample.
        let minTime: Int64
        let maxTime: Int64
        /// The chunk encoding, as numbered by Prometheus.
        let encoding: UInt8
        let bytes: [UInt8]

        package init(minTime: Int64, maxTime: Int64, encoding: UInt8, bytes: [UInt8]) {
            self.minTime = minTime
            self.maxTime = maxTime
            self.encoding = encoding
            self.bytes = bytes
        }
    }

    /// A `prometheus.ChunkedReadResponse` with its length and checksum in front.
    ///
    /// - Parameter query: The index of the query in the request.
    package static func frame(_ labels: Labels, _ chunks: [Chunk], query: Int) -> [UInt8] {
        var message = MessageWriter()
        message.message(1) { series in
            series.raw(labels.key)
            for chunk in chunks {
                series.message(2) { field in
                    field.varint(1, UInt64(bitPattern: chunk.minTime))
                    field.varint(2, UInt64(bitPattern: chunk.maxTime))
                    field.varint(3, UInt64(chunk.encoding))
                    field.bytes(4, chunk.bytes)
                }
            }
        }
        message.varint(2, UInt64(query))
        var frame: [UInt8] = []
        frame.appendVarint(UInt64(message.bytes.count))
        withUnsafeBytes(of: CRC32C.checksum(of: message.bytes).bigEndian) {
            frame.append(contentsOf: $0)
        }
        return frame + message.bytes
    }
}
