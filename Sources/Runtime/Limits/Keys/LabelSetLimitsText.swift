internal import ClusterInterface
internal import ConfigurationText
internal import MetricsModel
internal import YAMLCoding

extension SettingType where Value == LabelSetLimits {
    /// The maximum number of label sets in the list.
    private static var maximumCount: Int { 100 }

    /// Series limits per label set, in the syntax of Cortex.
    static var labelSetLimits: Self {
        Self(
            "LIST",
            "a YAML list of {label_set: {name: value}, limits: {max_series: number above 0}}",
            .structure,
            parse: { text throws(ValueRefusal) in try read(text) },
            format: { limits in
                let entries = zip(limits.sets, limits.maxSeries).map { set, maxSeries in
                    #"{"label_set":\#(StructuredValue.text(of: set)),"#
                        + #""limits":{"max_series":\#(maxSeries)}}"#
                }
                return "[" + entries.joined(separator: ",") + "]"
            }
        )
    }

    private static func read(_ text: String) throws(ValueRefusal) -> LabelSetLimits {
        let nodes = try StructuredValue.list(of: text)
        guard nodes.count <= maximumCount else {
            throw ValueRefusal(reason: "it has more than \(maximumCount) entries")
        }
        var limits = LabelSetLimits()
        for (index, node) in nodes.enumerated() {
            let place = "entry \(index + 1)"
            let (labels, maxSeries) = try readEntry(node, place)
            guard !limits.sets.contains(labels) else {
                throw StructuredValue.refusal(place, "has the same labels as an earlier one")
            }
            limits.add(labels, maxSeries: maxSeries)
        }
        return limits
    }

    private static func readEntry(
        _ node: YAMLNode,
        _ place: String
    ) throws(ValueRefusal) -> (labels: Labels, maxSeries: Int) {
        var labels = Labels.empty
        var maxSeries: Int?
        for (name, value) in try StructuredValue.mapping(node, place) {
            switch name {
            case "label_set": labels = try StructuredValue.labels(value, "label_set of \(place)")
            case "limits":
                for (name, value) in try StructuredValue.mapping(value, "limits of \(place)") {
                    guard name == "max_series" else {
                        throw StructuredValue.refusal(place, "limits \"\(name)\", not max_series")
                    }
                    maxSeries = value.integer
                }
            default: throw StructuredValue.refusal(place, "has the unknown name \"\(name)\"")
            }
        }
        guard let maxSeries, (1...1_000_000_000).contains(maxSeries) else {
            throw StructuredValue.refusal(place, "needs limits: {max_series: 1 … 1000000000}")
        }
        return (labels, maxSeries)
    }
}
