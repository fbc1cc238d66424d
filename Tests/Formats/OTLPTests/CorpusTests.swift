import Foundation
import MetricsModel
import OTLP
import PromQL
import RemoteWrite
import Testing

/// Compares Engram's translation of OTLP with that of Prometheus.
///
/// Unless Prometheus is told to store raw deltas, it either converts them to running sums or refuses them. If it
/// converts them, the test adds up the deltas that Engram stores and compares the sums. If it refuses them, Engram must
/// store them with the label `__temporality__="delta"`.
@Suite struct CorpusTests {
    private typealias Row = Translated.Row

    @Test(
        .enabled(
            if: FileManager.default.fileExists(atPath: CorpusCase.file.path),
            "../shared/otlp is not there"
        ),
        arguments: try CorpusCase.all()
    )
    func `a request gives the series of Prometheus`(item: CorpusCase) throws {
        let options = try item.options()
        try check(Translated(Array(item.request), options: options), item)
        if let json = item.json {
            try check(Translated(Array(json), .json, options: options), item)
        }
    }

    private func check(_ translated: Translated, _ item: CorpusCase) throws {
        var (rows, metadata) = (translated.rows, translated.metadata)
        var errors = item.expected.errors ?? []
        if item.features.contains("otlp-deltatocumulative") {
            rows = try runningSums(of: rows, item)
        } else if rows.contains(where: Self.isDelta) {
            #expect(errors.count == 1 && errors[0].contains("temporality"))
            rows.removeAll(where: Self.isDelta)
            metadata.removeAll { $0.kind == .unknown }
            errors = []
        }
        // If a key is sent twice, its last value counts. Prometheus translates the request in the same way, but then
        // fails to store it, so that error is ignored.
        errors.removeAll { $0.contains("is not unique") }
        #expect(
            errors.isEmpty == (translated.reason == nil),
            "\(translated.reason ?? "nothing is refused")"
        )
        #expect((translated.counts.warning != nil) == (item.id == "number-no-value"))
        let differences = Array(
            Self.texts(of: rows).difference(from: Self.texts(of: try expectedRows(item)))
        )
        #expect(differences.isEmpty, "\(differences)")
        guard !item.features.contains("otlp-deltatocumulative"), !rows.isEmpty else { return }
        let entries = metadata.map {
            ["family": $0.name, "type": $0.kind.name, "unit": $0.unit, "help": $0.help]
        }
        #expect(Set(entries) == Set(item.expected.metadata))
    }

    private static func isDelta(_ row: Row) -> Bool {
        row.labels.value(of: "__temporality__") == "delta"
    }

    /// Prometheus drops a delta that is older than its running sum; Engram stores it out of order.
    private func runningSums(of rows: [Row], _ item: CorpusCase) throws -> [Row] {
        let options = try item.options()
        let earlier = try (item.previous ?? []).flatMap {
            try Translated(Array($0), options: options).rows
        }
        return try rows.compactMap { row in
            guard Self.isDelta(row) else { return row }
            var sum = row
            sum.histogram?.resetHint = .unknown
            for delta in earlier.reversed() where delta.labels == row.labels {
                guard delta.time < row.time else { return nil }
                sum.start = delta.start
                sum.value += delta.value
                // Prometheus' running sum repeats the exemplars of the first delta, while Engram stores each one once.
                sum.exemplars = delta.exemplars
                sum.histogram = try delta.histogram.flatMap {
                    try sum.histogram?.adding($0).histogram
                }
            }
            var builder = LabelsBuilder(row.labels)
            builder.set("__temporality__", "")
            sum.labels = builder.build()
            return sum
        }
    }

    private func expectedRows(_ item: CorpusCase) throws -> [Row] {
        var rows: [Row] = []
        for series in item.expected.series {
            let labels = Labels(series.labels.map { ($0, $1) })
            var own = try (series.samples ?? []).map {
                Row(
                    labels: labels,
                    time: $0.time,
                    start: $0.start,
                    value: try Self.number($0.value)
                )
            }
            for known in series.histograms ?? [] where known.invalid == nil {
                own.append(
                    Row(
                        labels: labels,
                        time: known.t,
                        start: known.st ?? 0,
                        histogram: try Self.histogram(known, item)
                    )
                )
            }
            // If a point has two `+Inf` buckets, Prometheus stores only the first.
            if series.labels["le"] == "+Inf", own.count == 2, own[0].time == own[1].time {
                own.removeLast()
            }
            for known in series.exemplars ?? [] {
                let labels =
                    known.labels.isEmpty
                    ? ExemplarMessage.noLabels : Labels(known.labels.map { ($0, $1) })
                let time = known.t == 0 ? own[0].time : known.t
                own[0].exemplars.append(
                    Exemplar(labels: labels, timestamp: time, value: try Self.number(known.v))
                )
            }
            rows += own
        }
        // Engram stores a start time that is later than its sample as 0, which means unknown.
        for index in rows.indices where rows[index].start > rows[index].time {
            rows[index].start = 0
        }
        return item.knownFault == nil ? rows : Self.withExemplarsInTheirBuckets(rows)
    }

    private static func withExemplarsInTheirBuckets(_ rows: [Row]) -> [Row] {
        var moved = rows
        for index in moved.indices { moved[index].exemplars = [] }
        let bounds = rows.map { $0.labels.value(of: "le").flatMap(Double.init) ?? .nan }
        for exemplar in rows.flatMap(\.exemplars) {
            let bucket = rows.indices.filter { exemplar.value <= bounds[$0] }.min {
                bounds[$0] < bounds[$1]
            }
            moved[bucket ?? 0].exemplars.append(exemplar)
        }
        return moved
    }

    private static func histogram(
        _ known: CorpusCase.NativeHistogram,
        _ item: CorpusCase
    ) throws -> Histogram {
        func buckets(_ list: [CorpusCase.Bucket]?) throws -> Histogram.Buckets {
            Histogram.Buckets(
                indexes: (list ?? []).map(\.index),
                counts: try (list ?? []).map { try number($0.count) }
            )
        }
        return try Histogram(
            schema: known.schema,
            resetHint: known.hint == "gauge" ? .gauge : .unknown,
            zeroThreshold: number(known.zeroThreshold ?? "0"),
            zeroCount: number(known.zeroCount ?? "0"),
            count: number(known.count),
            sum: number(known.sum),
            positive: buckets(item.knownFault?.positive ?? known.positive),
            negative: buckets(known.negative),
            customBounds: (known.customValues ?? []).map(number)
        )
    }

    private static func number(_ text: String) throws -> Double {
        text == "stale" ? StaleMarker.value : try #require(Double(text))
    }

    /// A sorted line for each sample and exemplar.
    private static func texts(of rows: [Row]) -> [String] {
        rows.flatMap { row in
            [
                "\(row.labels) \(row.start) \(row.time) \(row.histogram.map(text) ?? Translated.text(row.value))"
            ]
                + row.exemplars.map { "\(row.labels) # \($0.labels) \($0.timestamp) \($0.value)" }
        }.sorted()
    }

    private static func text(of histogram: Histogram) -> String {
        guard !histogram.isStaleMarker else { return "stale histogram" }
        let sides = [histogram.positive, histogram.negative].map {
            zip($0.indexes, $0.counts).filter { $1 != 0 }
        }
        return "\(histogram.schema) \(histogram.resetHint) \(histogram.count) \(histogram.sum) "
            + "\(histogram.zeroThreshold) \(histogram.zeroCount) \(histogram.customBounds) \(sides)"
    }
}
