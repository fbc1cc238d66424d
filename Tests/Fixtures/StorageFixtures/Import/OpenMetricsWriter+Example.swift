import MetricsModel
import TextFormats

extension OpenMetricsWriter {
    /// An example that uses every feature of the writer.
    static var example: OpenMetricsWriter {
        let time: Int64 = 1_700_000_000_000
        var writer = OpenMetricsWriter()
        writer.add(
            MetricMetadata(name: "a_seconds", kind: .gauge, help: "A\n\"b\"", unit: "seconds")
        )
        writer.add(MetricMetadata(name: "a_seconds", kind: .counter))
        writer.add(MetricMetadata(name: "b", kind: .counter, unit: "bytes"))
        let exemplars = (0..<3).map {
            Exemplar(labels: ["id": "\($0)"], timestamp: time + $0, value: 1)
        }
        let floats = SampleColumns(
            timestamps: [time, time + 10, time + 20],
            values: [1, .nan, StaleMarker.value],
            startTimestamps: [0, time, 0]
        )
        writer.add(["__name__": "a_seconds"], floats, exemplars: exemplars)
        writer.add(["__name__": "b_total", "x": "1"], floats, exemplars: exemplars)
        let classic = Histogram(
            schema: Histogram.customSchema,
            count: 3,
            sum: 4,
            positive: .init(indexes: [0, 1], counts: [1, 2]),
            customBounds: [1]
        )
        let histograms = HistogramColumns(
            timestamps: [time, time + 1, time + 2],
            values: [classic, Histogram(), .staleMarker]
        )
        writer.add(["__name__": "c"], SampleColumns(histograms: histograms), exemplars: [])
        writer.finish()
        return writer
    }
}
