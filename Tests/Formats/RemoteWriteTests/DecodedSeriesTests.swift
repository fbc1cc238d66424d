import MetricsModel
import RemoteWrite
import TestSupport
import Testing

/// Series as a distributor gets them from different sources.
@Suite struct DecodedSeriesTests {
    /// Everything that can be read from a `DecodedSeries`.
    private struct Content: Equatable {
        var keys: [[UInt8]] = []
        var samples: [[Sample]] = []
        var starts: [Int64]
        var histograms: [Histogram?]
        var histogramCounts: [UInt32]
        var exemplars: [Int]
        var metadata: [MetricMetadata?]

        init(_ series: borrowing DecodedSeries) {
            starts = series.startTimestamps
            histograms = series.histograms.map { try? $0.content.get() }
            histogramCounts = series.rows.map(\.histogramCount)
            exemplars = series.exemplars.map(\.row)
            metadata = series.metadata.map { try? $0.get() }
            for row in series.rows.indices {
                keys.append(series.withKey(ofRow: row) { Array($0) })
                var own: [Sample] = []
                for index in series.sampleRange(ofRow: row) {
                    own.append(
                        Sample(timestamp: series.timestamps[index], value: series.values[index])
                    )
                }
                samples.append(own)
            }
        }
    }

    @Test func `series that this process adds are read back unchanged`() throws {
        var series = DecodedSeries()
        let labels: [Labels] = [["__name__": "a"], ["__name__": "b", "job": "x"]]
        try series.append(labels[0], SampleColumns(timestamps: [1, 2], values: [3, 4]))
        try series.append(
            labels[1],
            SampleColumns(
                timestamps: [5],
                values: [StaleMarker.value],
                startTimestamps: [4],
                histograms: HistogramColumns(timestamps: [6], values: [Histogram(count: 0)])
            )
        )
        let content = Content(series)
        #expect(content.keys == labels.map(\.key))
        #expect(
            content.samples == [
                [Sample(timestamp: 1, value: 3), Sample(timestamp: 2, value: 4)],
                [Sample(timestamp: 5, value: StaleMarker.value)],
            ]
        )
        #expect(content.starts == [0, 0, 4])
        #expect(content.histograms == [Histogram(count: 0)])
        #expect(content.histogramCounts == [0, 1])
        #expect(series.sampleCount == 4)
    }

    @Test func `histograms that would be too large in memory are refused`() throws {
        var message = MessageWriter()
        message.message(1) { series in
            series.message(1) {
                $0.bytes(1, "__name__".utf8)
                $0.bytes(2, "h".utf8)
            }
            series.message(4) { histogram in
                histogram.varint(1, 0)
                histogram.message(11) { $0.varint(2, 1000) }
                histogram.bytes(12, [UInt8](repeating: 0, count: 1000))
            }
        }
        func read(limit: Int) throws {
            var limits = WriteRequestLimits()
            var series = DecodedSeries()
            limits.maximumHistogramSize = limit
            try SnappyBlock.compress(message.bytes).withUnsafeBytes {
                try RemoteWriteReader(.one).read($0, limits: limits, into: &series)
            }
        }
        try read(limit: 20_000)
        let error = #expect(throws: WriteRequestError.self) { try read(limit: 10_000) }
        #expect(String(describing: error).contains("need more than 10000 bytes"))
    }

    @Test func `series above the limits of a request are refused`() throws {
        var limits = WriteRequestLimits()
        limits.maximumSeries = 2
        limits.maximumSamples = 3
        limits.maximumKeyBytes = 50
        var series = DecodedSeries()
        let one = SampleColumns(timestamps: [1], values: [1])
        let three = SampleColumns(timestamps: [1, 2, 3], values: [1, 2, 3])
        try series.append(["__name__": "a"], one, limits: limits)
        #expect(throws: WriteRequestError.tooLarge("more than 3 samples in one request")) {
            try series.append(["__name__": "b"], three, limits: limits)
        }
        #expect(throws: WriteRequestError.self) {
            let long = String(repeating: "b", count: 50)
            try series.append(["__name__": long], one, limits: limits)
        }
        try series.append(["__name__": "b"], one, limits: limits)
        #expect(throws: WriteRequestError.tooLarge("more than 2 series in one request")) {
            try series.append(["__name__": "c"], one, limits: limits)
        }
        #expect(series.rows.count == 2)
    }

    @Test(arguments: [WriteVersion.one, .two])
    func `compact series are the same when they are read back`(version: WriteVersion) throws {
        let body = version == .one ? Self.requestOfVersionOne : Self.requestOfVersionTwo
        var series = DecodedSeries()
        try Self.read(body, version, into: &series)
        let before = Content(series)
        #expect(before.keys.count == 3)
        #expect(before.histograms.count == 1)
        let compact = CompactSeries(series)
        // Fill `series` with another request first, so that `compact` is read into memory that is already in use.
        try Self.read(TestRequest.large(series: 50), .one, into: &series)
        compact.read(into: &series)
        #expect(Content(series) == before)
        #expect(series.forbidsMixedSeries == (version == .two))
    }

    @Test func `compact series take about as much memory as their request`() throws {
        let body = TestRequest.large(series: 2000)
        var series = DecodedSeries()
        try Self.read(body, .one, into: &series)
        let size = CompactSeries(series).size
        #expect(size < body.count * 3 / 2, "\(size) of \(body.count) bytes")
    }

    private static func read(
        _ body: [UInt8],
        _ version: WriteVersion,
        into series: inout DecodedSeries
    ) throws {
        try body.withUnsafeBytes {
            let limits = WriteRequestLimits()
            let reader = RemoteWriteReader(version)
            let size = try reader.decompressedSize(of: $0, limits: limits)
            #expect(size > 0)
            try reader.read($0, limits: limits, into: &series)
        }
    }

    private static var requestOfVersionOne: [UInt8] {
        var writer = WireWriter()
        writer.series([("__name__", "a"), ("job", "x")], [(1, 2), (3, 4)])
        writer.series([("job", "unsorted"), ("__name__", "b")], [(5, 6)])
        writer.message(1) { series in
            series.label("__name__", "c")
            series.histogram(10, count: 2)
            series.exemplar([("trace_id", "t")], 9, 1)
        }
        writer.message(3) { $0.message(2, Array("a".utf8)) }
        return writer.compressed
    }

    private static var requestOfVersionTwo: [UInt8] {
        var writer = SymbolWriter()
        writer.series([("__name__", "a"), ("job", "x")], [(10, 2, 5), (30, 4, 0)])
        writer.series([("__name__", "b")], [(50, 6, 0)])
        writer.series([("__name__", "c")]) { $0.startedHistogram(10, count: 2, start: 7) }
        return writer.compressed
    }
}

/// Requests like those of a Prometheus.
enum TestRequest {
    static func large(series count: Int) -> [UInt8] {
        var writer = WireWriter()
        for number in 0..<count {
            writer.series(
                [
                    ("__name__", "http_requests_total_\(number % 100)"),
                    ("cluster", "eu-west-1"), ("container", "payments-api"),
                    ("instance", "10.24.0.\(number / 100):9090"), ("job", "payments"),
                    ("namespace", "shop-payments"), ("pod", "payments-api-\(number / 100)"),
                ],
                [(1_700_000_000_000, Double(number) / 4)]
            )
        }
        return writer.compressed
    }
}
