package import MetricsModel

/// Writes series as OpenMetrics text with timestamps, which `promtool` can convert to blocks.
///
/// Native histograms with custom bounds are written as classic histograms. As the specification says, a line has at
/// most one exemplar, and only metrics whose names end in `_total` or `_bucket` have exemplars.
package struct OpenMetricsWriter: SeriesTextWriter {
    package var bytes: [UInt8] = []
    package private(set) var omitted = OmittedData()
    /// The metrics whose metadata has been written; OpenMetrics allows it only once per metric.
    private var described: Set<ByteString> = []

    package init() {}

    package mutating func add(_ labels: Labels, _ samples: SampleColumns, exemplars: [Exemplar]) {
        let name = labels.name
        let series = Self.text(of: labels, named: name)
        let takesExemplars = ["_total", "_bucket"].contains {
            name.utf8.reversed().starts(with: $0.utf8.reversed())
        }
        var waiting = takesExemplars ? exemplars[...] : []
        omitted.exemplars += exemplars.count
        let last = samples.values.lastIndex { !StaleMarker.isMarker($0) }
        for (index, timestamp) in samples.timestamps.enumerated() {
            guard !StaleMarker.isMarker(samples.values[index]) else {
                omitted.staleMarkers += 1
                continue
            }
            sample(series, samples.values[index], at: timestamp)
            if let exemplar = waiting.first, exemplar.timestamp <= timestamp || index == last {
                bytes.append(text: " # ")
                sample(
                    Self.text(of: exemplar.labels, named: ""),
                    exemplar.value,
                    at: exemplar.timestamp
                )
                waiting.removeFirst()
                omitted.exemplars -= 1
            }
            bytes.append(.lineFeed)
        }
        add(samples.histograms, of: labels)
        omitted.startTimestamps += samples.startTimestamps.count { $0 != 0 }
        omitted.startTimestamps += samples.histograms.startTimestamps.count { $0 != 0 }
    }

    package mutating func add(_ metadata: MetricMetadata) {
        guard described.insert(ByteString(metadata.name)).inserted else { return }
        let name = MetricsSyntax.text(metadata.name, as: .metric)
        bytes.append(text: "# TYPE \(name) \(metadata.kind.name)\n")
        // Omit a unit that is not a suffix of the metric name, because parsers refuse it.
        let suffix = "_" + metadata.unit
        if !metadata.unit.isEmpty, name.utf8.reversed().starts(with: suffix.utf8.reversed()) {
            bytes.append(text: "# UNIT \(name) \(metadata.unit)\n")
        }
        guard !metadata.help.isEmpty else { return }
        bytes.append(text: "# HELP \(name) \(MetricsSyntax.escaped(metadata.help))\n")
    }

    package mutating func finish() { bytes.append(text: "# EOF\n") }

    private mutating func add(_ histograms: HistogramColumns, of labels: Labels) {
        for (timestamp, histogram) in zip(histograms.timestamps, histograms.values) {
            guard histogram.usesCustomBounds, !histogram.isStaleMarker else {
                if histogram.isStaleMarker {
                    omitted.staleMarkers += 1
                } else {
                    omitted.histograms += 1
                }
                continue
            }
            let buckets = histogram.cumulativeCounts.map {
                ("_bucket", labels.setting("le", to: FloatText.openMetrics($0.bound)), $0.count)
            }
            let totals = [("_count", labels, histogram.count), ("_sum", labels, histogram.sum)]
            for (suffix, labels, value) in buckets + totals {
                sample(Self.text(of: labels, named: labels.name + suffix), value, at: timestamp)
                bytes.append(.lineFeed)
            }
        }
    }

    /// - Parameter series: The text of the metric name and labels, which ends with a space.
    @inline(__always)
    private mutating func sample(_ series: [UInt8], _ value: Double, at timestamp: Int64) {
        bytes.append(contentsOf: series)
        bytes.appendNumber { $0.value(value) }
        bytes.append(UInt8(ascii: " "))
        bytes.appendNumber { $0.time(timestamp) }
        // When Prometheus reads the timestamp, it multiplies the seconds by 1000 and truncates. A rounding error can
        // then make the result one millisecond too small. In that case, append the digit 5, which adds half a
        // millisecond.
        let exact = Double(timestamp).magnitude
        if exact / 1000 * 1000 < exact, timestamp % 1000 != 0 { bytes.append(UInt8(ascii: "5")) }
    }

    /// Formats the metric name and the other labels, followed by a space.
    ///
    /// - Parameter name: The metric name; empty for an exemplar, in which `__name__` is an ordinary label.
    private static func text(of labels: Labels, named name: String) -> [UInt8] {
        let isPlain = MetricsSyntax.isPlain(name, as: .metric)
        var parts = isPlain || name.isEmpty ? [] : [MetricsSyntax.quoted(name)]
        for (label, value) in labels.pairs where name.isEmpty || label != Labels.metricName {
            parts.append(MetricsSyntax.text(label, as: .label) + "=" + MetricsSyntax.quoted(value))
        }
        let braces = isPlain && parts.isEmpty ? "" : "{" + parts.joined(separator: ",") + "}"
        return Array(((isPlain ? name : "") + braces + " ").utf8)
    }
}
