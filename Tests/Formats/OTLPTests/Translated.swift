import MetricsModel
import OTLP
import RemoteWrite
import Testing

/// The result of translating a request with `OTLPFormat`.
struct Translated {
    struct Row {
        var labels: Labels
        var time: Int64
        var start: Int64
        var value = 0.0
        var histogram: Histogram?
        var exemplars: [Exemplar] = []
    }

    var rows: [Row] = []
    var metadata: [MetricMetadata] = []
    var counts: OTLPCounts
    /// Why the first point was refused.
    var reason: String?

    /// Also checks what holds for every request: keys are canonical, and all counts agree.
    init(
        _ body: [UInt8],
        _ encoding: OTLPEncoding = .protobuf,
        options: OTLPOptions = OTLPOptions(),
        limits: WriteRequestLimits = WriteRequestLimits()
    ) throws {
        let format = OTLPFormat(encoding: encoding, options: options)
        var series = DecodedSeries()
        try body.withUnsafeBytes {
            try BodyReader(format, .unnamed).read($0, limits: limits, into: &series)
        }
        counts = format.counts
        reason = series.unreadable?.firstReason
        metadata = try series.metadata.map { try $0.get() }
        var histograms = series.histograms[...]
        for row in series.rows.indices {
            let labels = try Labels(validating: series.withKey(ofRow: row) { Array($0) })
            if let sample = series.sampleRange(ofRow: row).first {
                let start = series.startTimestamps.isEmpty ? 0 : series.startTimestamps[sample]
                rows.append(
                    Row(
                        labels: labels,
                        time: series.timestamps[sample],
                        start: start,
                        value: series.values[sample]
                    )
                )
            } else if let next = histograms.popFirst() {
                rows.append(
                    Row(
                        labels: labels,
                        time: next.timestamp,
                        start: next.startTimestamp,
                        histogram: try next.content.get()
                    )
                )
            }
        }
        for exemplar in series.exemplars {
            rows[exemplar.row].exemplars.append(try exemplar.content.get())
        }
        let refused = series.unreadable?.count ?? 0
        #expect(counts.samples <= rows.count && counts.refusedPoints == refused)
    }

    /// Translates JSON in which apostrophes stand for quotes.
    init(
        json: String,
        limits: WriteRequestLimits = WriteRequestLimits(),
        _ configure: (inout OTLPOptions) -> Void = { _ in }
    ) throws {
        var options = OTLPOptions()
        configure(&options)
        let body = json.utf8.map { $0 == UInt8(ascii: "'") ? UInt8(ascii: "\"") : $0 }
        try self.init(body, .json, options: options, limits: limits)
    }

    /// The samples as `name{label=value,…} value`, in the order of the rows.
    var lines: [String] {
        rows.map { row in
            var pairs: [String] = []
            row.labels.visitLabels { name, value in
                let name = String(decoding: name, as: UTF8.self)
                if name != Labels.metricName {
                    pairs.append("\(name)=\(String(decoding: value, as: UTF8.self))")
                }
            }
            let value = row.histogram.map { "count \(Self.text($0.count))" } ?? Self.text(row.value)
            return
                "\(row.labels.value(of: Labels.metricName) ?? ""){\(pairs.joined(separator: ","))} \(value)"
        }
    }

    static func text(_ value: Double) -> String {
        StaleMarker.isMarker(value) ? "stale" : FloatText.api(value)
    }
}

/// Parts of requests in JSON, with apostrophes for quotes.
enum Sent {
    static func request(_ resources: String...) -> String {
        "{'resourceMetrics':[\(resources.joined(separator: ","))]}"
    }

    /// A request with one resource that has no attributes.
    static func metrics(_ metrics: String...) -> String { request(resource(metrics: metrics)) }

    static func resource(_ pairs: KeyValuePairs<String, String> = [:], metrics: [String]) -> String
    {
        "{'resource':{\(attributes(pairs))},'scopeMetrics':[{'metrics':[\(metrics.joined(separator: ","))]}]}"
    }

    static func attributes(_ pairs: KeyValuePairs<String, String>) -> String {
        let items = pairs.map { "{'key':'\($0)','value':{'stringValue':'\($1)'}}" }
        return "'attributes':[\(items.joined(separator: ","))]"
    }

    /// A metric; all sums are monotonic.
    static func metric(
        _ kind: String,
        _ name: String,
        unit: String = "",
        isDelta: Bool = false,
        _ points: [String]
    ) -> String {
        "{'name':'\(name)','unit':'\(unit)','\(kind)':{'aggregationTemporality':\(isDelta ? 1 : 2),"
            + "'isMonotonic':true,'dataPoints':[\(points.joined(separator: ","))]}}"
    }

    /// A metric with the name `m`.
    static func metric(_ kind: String, isDelta: Bool = false, _ points: [String]) -> String {
        metric(kind, "m", isDelta: isDelta, points)
    }

    /// A point; times are in seconds.
    static func point(
        _ fields: String = "'asInt':1",
        at time: Int64 = 1000,
        start: Int64 = 0
    ) -> String {
        "{'timeUnixNano':\(time * 1_000_000_000),'startTimeUnixNano':\(start * 1_000_000_000),\(fields)}"
    }
}
