internal import MetricsModel
internal import YAMLCoding

/// The YAML of stored objectives.
enum ObjectiveForm {
    static let indicatorFields: [ByteString] = [
        "workload", "caller", "kind", "latency", "total", "good", "bad", "histogram", "at_most",
        "error_ratio", "by",
    ]
    static let fields: [ByteString] =
        ["name", "description"] + indicatorFields + [
            "target", "period", "time_zone", "interval", "query_offset", "labels", "alerts",
        ]

    /// Whether a mapping is meant as an objective, and not as a group of rules.
    static func describes(_ node: YAMLNode) -> Bool {
        node["rules"] == nil
            && ["target", "workload", "total", "histogram"].contains { node[$0] != nil }
    }

    /// Returns the objective with its fields in a fixed order, and with all values as strings.
    static func normalized(_ objective: YAMLNode) -> YAMLNode {
        texts(YAMLNode(fields.map { ($0.string, objective[$0]) }, at: objective))
    }

    private static func texts(_ node: YAMLNode) -> YAMLNode {
        switch node.content {
        case .scalar: node.isNull ? node : GroupForm.text(node)
        case .sequence(let elements): YAMLNode(.sequence(elements.map(texts)))
        case .mapping(let entries):
            YAMLNode(.mapping(entries.map { YAMLNode.Entry($0.name, texts($0.value)) }))
        }
    }
}

/// Builds YAML that is translated from another format; nodes keep their source positions for error messages.
extension YAMLNode {
    typealias Pairs = [(String, YAMLNode?)]

    /// Creates a mapping from pairs, leaving out those whose value is nil or null.
    ///
    /// If a key occurs more than once among the remaining pairs, the last pair wins.
    init(_ pairs: Pairs, at origin: YAMLNode) {
        var seen: Set<ByteString> = []
        let entries = pairs.reversed().compactMap { name, value -> Entry? in
            guard let value, !value.isNull, seen.insert(ByteString(name)).inserted else {
                return nil
            }
            return Entry(name, value, at: value.position)
        }
        self.init(.mapping(entries.reversed()), at: origin.position)
    }

    func scalar(_ text: String) -> YAMLNode { YAMLNode(.scalar(text, .quoted), at: position) }

    func list(_ elements: [YAMLNode]) -> YAMLNode { YAMLNode(.sequence(elements), at: position) }

    /// The value of a key; nil if the value is missing, null or an empty string.
    func value(_ key: ByteString) -> YAMLNode? { self[key].flatMap { $0.text == "" ? nil : $0 } }

    /// The value of a key, or a null node if the key has no value.
    func section(_ key: ByteString) -> YAMLNode {
        value(key) ?? YAMLNode(.scalar("", .plain), at: position)
    }
}

extension RuleFileReader {
    /// The entries of the mapping under a key.
    mutating func pairs(_ key: ByteString, of node: YAMLNode) -> YAMLNode.Pairs {
        entries(of: node.section(key), key.string, nil).map { ($0.name, $0.value) }
    }

    /// The Boolean under a key; nil if there is none.
    mutating func flag(_ key: ByteString, of node: YAMLNode) -> Bool? {
        guard let value = node.value(key) else { return nil }
        if value.boolean == nil { report("\(key.string) must be true or false", at: value) }
        return value.boolean
    }
}
