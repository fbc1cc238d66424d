internal import MetricsModel
internal import PromQL
internal import Querying

/// Names of metrics and labels that a client can read.
extension ExpositionFormat {
    /// What a name belongs to; only that of a metric may have colons without quotes.
    enum NameKind {
        case metric
        case label
    }

    /// The labels of a sample's series as they are exposed, with the name of the metric.
    ///
    /// If the name of a label is taken after it was escaped, underscores are appended until it is free.
    func labels(of sample: NewestSample) -> Labels {
        var isClassic = false
        if case .histogram(let histogram) = sample.value { isClassic = histogram.usesCustomBounds }
        guard isClassic || !allowsAnyName else { return sample.labels }
        // The buckets of a classic histogram get `le`, from the text or from the client.
        func stays(_ name: String) -> Bool {
            !(isClassic && name == "le") && (allowsAnyName || Self.isPlain(name, as: .label))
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

    /// Whether a name needs neither quotes nor escaping.
    static func isPlain(_ name: String, as kind: NameKind) -> Bool {
        name.utf8.allSatisfy { isPlain($0, in: kind) }
            && !(name.utf8.first.map(digits.contains) ?? true)
    }

    private func escaped(_ name: String, as kind: NameKind) -> String {
        guard !allowsAnyName, !Self.isPlain(name, as: kind) else { return name }
        let letters = name.unicodeScalars.map { scalar in
            scalar.isASCII && Self.isPlain(UInt8(truncatingIfNeeded: scalar.value), in: kind)
                ? Character(scalar) : "_"
        }
        let startsWithDigit = letters.first?.isNumber ?? false
        return (startsWithDigit ? "_" : "") + String(letters)
    }

    private static func isPlain(_ byte: UInt8, in kind: NameKind) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"), digits,
            UInt8(ascii: "_"):
            true
        case UInt8(ascii: ":"): kind == .metric
        default: false
        }
    }

    private static let digits = UInt8(ascii: "0")...UInt8(ascii: "9")
}
