package import MetricsModel
package import YAMLCoding

extension SettingType where Value == Labels {
    /// A mapping from label names to label values.
    package static var labels: Self {
        Self(
            "LABELS",
            "a YAML mapping of label names to values, such as {cluster: eu}",
            .structure,
            parse: { text throws(ValueRefusal) in
                guard let root = try StructuredValue.root(of: text) else { return .empty }
                // A label whose value is null is not set.
                let entries = root.mapping?.filter { !$0.value.isNull }
                let labels = entries.map { YAMLNode(.mapping($0)) } ?? root
                return try StructuredValue.labels(labels, "the value")
            },
            format: { StructuredValue.text(of: $0) }
        )
    }
}

extension StructuredValue {
    /// Largest number of labels in one mapping.
    private static let maximumLabelCount = 100

    package static func labels(_ node: YAMLNode, _ place: String) throws(ValueRefusal) -> Labels {
        var labels: [(String, String)] = []
        for (name, value) in try mapping(node, place) {
            let value = try word(value, "label \"\(name)\" in \(place)")
            guard !name.isEmpty, !value.isEmpty else {
                throw refusal(place, "has an empty name or value")
            }
            labels.append((name, value))
        }
        guard labels.count <= maximumLabelCount else {
            throw refusal(place, "has more than \(maximumLabelCount) labels")
        }
        return Labels(labels)
    }

    /// Formats labels as a mapping that is valid and means the same in both JSON and YAML.
    package static func text(of labels: Labels) -> String {
        "{" + labels.pairs.map { quoted($0.name) + ":" + quoted($0.value) }.joined(separator: ",")
            + "}"
    }
}
