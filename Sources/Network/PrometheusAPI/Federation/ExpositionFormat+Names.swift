internal import MetricsModel
internal import PromQL
internal import Querying
internal import TextFormats

/// Escapes the names of metrics and labels so that the scraping client can parse them.
extension ExpositionFormat {
    /// Returns the labels of a sample's series, including the metric name, in the form in which they are exposed.
    ///
    /// If an escaped label name collides with another name, underscores are appended until it is unique.
    func labels(of sample: NewestSample) -> Labels {
        var isClassic = false
        if case .histogram(let histogram) = sample.value { isClassic = histogram.usesCustomBounds }
        guard isClassic || !allowsAnyName else { return sample.labels }
        // Whether a label keeps its name. A histogram with custom bounds is exposed as a classic histogram, so the text
        // writer or the client adds an `le` label to each bucket. If the series has its own `le` label, that label must
        // be renamed to avoid a collision.
        func stays(_ name: String) -> Bool {
            !(isClassic && name == "le")
                && (allowsAnyName || MetricsSyntax.isPlain(name, as: .label))
        }
        let metric = escaped(sample.labels.name, as: .metric)
        var pairs = sample.labels.pairs
        if ByteString(metric) == ByteString(sample.labels.name),
            pairs.allSatisfy({ stays($0.name) })
        {
            return sample.labels
        }
        var taken = Set(pairs.map { ByteString($0.name) })
        for index in pairs.indices where !stays(pairs[index].name) {
            var name = escaped(pairs[index].name, as: .label)
            while !taken.insert(ByteString(name)).inserted { name += "_" }
            pairs[index].name = name
        }
        return Labels(pairs.map { ($0.name, $0.value) }).setting(Labels.metricName, to: metric)
    }

    private func escaped(_ name: String, as kind: MetricsSyntax.NameKind) -> String {
        guard !allowsAnyName, !MetricsSyntax.isPlain(name, as: kind) else { return name }
        let letters = name.unicodeScalars.map { scalar in
            scalar.isASCII
                && MetricsSyntax.isPlain(UInt8(truncatingIfNeeded: scalar.value), in: kind)
                ? Character(scalar) : "_"
        }
        let startsWithDigit = letters.first?.isNumber ?? false
        return (startsWithDigit ? "_" : "") + String(letters)
    }
}
