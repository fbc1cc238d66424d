package import MetricsModel

/// Writes series as JSON lines; ``JSONLineParser`` describes them.
package struct JSONLinesWriter: SeriesTextWriter {
    /// The maximum number of floats of a line; VictoriaMetrics limits the size of the lines that it imports.
    static let floatsPerLine = 10_000
    /// The maximum number of histograms, and of exemplars, in a line.
    static let othersPerLine = 100

    package var bytes: [UInt8] = []
    package var omitted: OmittedData { OmittedData() }

    package init() {}

    package mutating func add(_ labels: Labels, _ samples: SampleColumns, exemplars: [Exemplar]) {
        let opening = Array(#"{"metric":\#(Self.text(of: labels))"#.utf8)
        var floats = samples.timestamps.indices
        var histograms = samples.histograms.timestamps.indices
        var exemplars = exemplars[...]
        while !floats.isEmpty || !histograms.isEmpty || !exemplars.isEmpty {
            bytes.append(contentsOf: opening)
            let part = floats.prefix(Self.floatsPerLine)
            list("values", samples.values[part]) { $0.number($1) }
            list("timestamps", samples.timestamps[part]) { $0.integer($1) }
            if !part.isEmpty, !samples.startTimestamps.isEmpty {
                list("starts", samples.startTimestamps[part]) { $0.integer($1) }
            }
            if !histograms.isEmpty {
                list("histograms", histograms.prefix(Self.othersPerLine)) {
                    $0.histogram($1, of: samples.histograms)
                }
            }
            if !exemplars.isEmpty {
                list("exemplars", exemplars.prefix(Self.othersPerLine)) { $0.exemplar($1) }
            }
            bytes.append(text: "}\n")
            floats = floats.dropFirst(Self.floatsPerLine)
            histograms = histograms.dropFirst(Self.othersPerLine)
            exemplars = exemplars.dropFirst(Self.othersPerLine)
        }
    }

    package mutating func add(_ metadata: MetricMetadata) {
        bytes.append(text: #"{"metadata":{"name":\#(metadata.name.jsonQuoted())"#)
        bytes.append(
            text: #","type":"\#(metadata.kind.name)","help":\#(metadata.help.jsonQuoted())"#
        )
        bytes.append(text: #","unit":\#(metadata.unit.jsonQuoted())}}\#n"#)
    }

    package func finish() {}

    private mutating func histogram(_ index: Int, of columns: HistogramColumns) {
        let histogram = columns.values[index]
        bytes.append(text: #"{"timestamp":\#(columns.timestamps[index])"#)
        if !columns.startTimestamps.isEmpty {
            bytes.append(text: #","start":\#(columns.startTimestamps[index])"#)
        }
        bytes.append(
            text: #","schema":\#(histogram.schema),"resetHint":\#(histogram.resetHint.rawValue)"#
        )
        member("count", histogram.count)
        member("sum", histogram.sum)
        member("zeroThreshold", histogram.zeroThreshold)
        member("zeroCount", histogram.zeroCount)
        for (sign, buckets) in [("positive", histogram.positive), ("negative", histogram.negative)]
        where !buckets.isEmpty {
            list(sign + "Indexes", buckets.indexes) { $0.integer(Int64($1)) }
            list(sign + "Counts", buckets.counts) { $0.number($1) }
        }
        if !histogram.customBounds.isEmpty {
            list("customBounds", histogram.customBounds) { $0.number($1) }
        }
        bytes.append(text: "}")
    }

    private mutating func exemplar(_ exemplar: Exemplar) {
        bytes.append(
            text:
                #"{"labels":\#(Self.text(of: exemplar.labels)),"timestamp":\#(exemplar.timestamp)"#
        )
        member("value", exemplar.value)
        bytes.append(text: "}")
    }

    private mutating func member(_ name: String, _ value: Double) {
        bytes.append(text: #","\#(name)":"#)
        number(value)
    }

    @inline(__always)
    private mutating func list<Element>(
        _ name: String,
        _ elements: some Sequence<Element>,
        _ write: (inout Self, Element) -> Void
    ) {
        bytes.append(text: #","\#(name)":["#)
        for (index, element) in elements.enumerated() {
            if index > 0 { bytes.append(UInt8(ascii: ",")) }
            write(&self, element)
        }
        bytes.append(UInt8(ascii: "]"))
    }

    private mutating func integer(_ number: Int64) { bytes.appendNumber { $0.integer(number) } }

    private mutating func number(_ value: Double) {
        if value.isFinite {
            bytes.appendNumber { $0.value(value) }
        } else if value.isNaN {
            bytes.append(text: StaleMarker.isMarker(value) ? "null" : #""NaN""#)
        } else {
            bytes.append(text: value < 0 ? #""-Infinity""# : #""Infinity""#)
        }
    }

    private static func text(of labels: Labels) -> String {
        let members = labels.pairs.map { $0.name.jsonQuoted() + ":" + $0.value.jsonQuoted() }
        return "{" + members.joined(separator: ",") + "}"
    }
}
