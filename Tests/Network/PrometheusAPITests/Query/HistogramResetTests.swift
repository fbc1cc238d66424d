import MetricsModel
import Testing

@testable import PrometheusAPI

/// Remote read pads histograms, so that Prometheus sees their resets.
@Suite struct HistogramResetTests {
    private static func histogram(_ counts: [Double], schema: Int8 = 0) -> Histogram {
        let buckets = Histogram.Buckets(indexes: counts.indices.map { Int32($0) }, counts: counts)
        return Histogram(
            schema: schema,
            count: 2 * counts.reduce(0, +),
            positive: buckets,
            negative: buckets
        )
    }

    private static func padded(_ values: [Histogram]) -> [Histogram] {
        var columns = HistogramColumns(timestamps: values.indices.map { Int64($0) }, values: values)
        columns.exposeResets(check: {})
        return columns.values
    }

    @Test func `a bucket that is gone is sent once more, empty`() {
        let values = [[1, 0, 2], [5], [5], [5, 1, 1]].map { Self.histogram($0) }
        var expected = values
        expected[1].positive = .init(indexes: [0, 2], counts: [5, 0])
        expected[1].negative = expected[1].positive
        #expect(Self.padded(values) == expected)
    }

    @Test func `the bucket is that of the lower schema`() {
        let values = [Self.histogram([1, 0, 0, 0, 0, 2], schema: 1), Self.histogram([5])]
        #expect(Self.padded(values)[1].positive.indexes == [0, 3])
    }

    @Test func `gauges and staleness markers stay as they are`() {
        var gauge = Self.histogram([5])
        gauge.resetHint = .gauge
        for next in [gauge, .staleMarker] {
            #expect(Self.padded([Self.histogram([1, 0, 2]), next])[1].positive == next.positive)
        }
    }
}
