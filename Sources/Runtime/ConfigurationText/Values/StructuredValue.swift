internal import MetricsModel
package import YAMLCoding

/// Parses and formats limit values that are nested lists or mappings.
///
/// In the overrides file, such a value is nested YAML. In the other sources of the configuration, it is a single string
/// that contains YAML or JSON.
package enum StructuredValue {
    /// Largest depth of nesting.
    package static let maximumDepth = 8
    /// The maximum size in bytes of a value as text.
    private static let maximumSize = 1 << 20
    /// The limits for parsing one value as YAML.
    ///
    /// They allow little expansion through YAML aliases, because a value is parsed again for each tenant that has it.
    private static let limits = YAMLLimits(
        maximumNodeCount: 50_000,
        maximumRepeatedSize: maximumSize
    )

    /// Creates the error for a refused value, from the location within the value and the problem found there.
    package static func refusal(_ place: String, _ problem: String) -> ValueRefusal {
        ValueRefusal(reason: "\(place) \(problem)")
    }

    /// The entries of a list; none if the text is empty or null.
    package static func list(of text: String) throws(ValueRefusal) -> [YAMLNode] {
        guard let root = try root(of: text) else { return [] }
        guard let sequence = root.sequence else {
            throw ValueRefusal(reason: "expected a list")
        }
        return sequence
    }

    /// The outermost node; nil if the text is empty or null.
    package static func root(of text: String) throws(ValueRefusal) -> YAMLNode? {
        guard text.utf8.count <= maximumSize else {
            throw ValueRefusal(reason: "it has more than \(maximumSize) bytes")
        }
        do throws(YAMLError) {
            return try YAMLReader.document(in: text, limits: limits)
        } catch {
            throw refusal("it is not YAML:", error.description)
        }
    }

    /// The entries of a mapping; none for null.
    package static func mapping(
        _ node: YAMLNode,
        _ place: String
    ) throws(ValueRefusal) -> [(name: String, value: YAMLNode)] {
        guard let mapping = node.isNull ? [] : node.mapping else {
            throw refusal(place, "is not a mapping of names to values")
        }
        return mapping.map { ($0.name, $0.value) }
    }

    /// The text of a scalar; empty for null.
    package static func word(_ node: YAMLNode, _ place: String) throws(ValueRefusal) -> String {
        guard let text = node.text else { throw refusal(place, "is not a single value") }
        return text
    }

    /// Quotes any text so that JSON and YAML both read it as the same string.
    package static func quoted(_ text: String) -> String { text.jsonQuoted(escaping: isUnsafe) }

    /// Whether a character must be escaped in YAML although JSON allows it unescaped.
    package static func isUnsafe(_ scalar: Unicode.Scalar) -> Bool {
        (0x7F...0x9F).contains(scalar.value) || [0x2028, 0x2029, 0xFEFF].contains(scalar.value)
    }

    /// Converts a nested value from the overrides file to a single string, as flags and environment variables give it.
    ///
    /// - Returns: nil if the value is nested too deeply.
    static func text(of node: YAMLNode, depth: Int = 0) -> String? {
        guard depth <= maximumDepth else { return nil }
        if let text = node.text {
            // The file may also give the whole value as one string, which is returned unquoted.
            return depth == 0 ? text : node.isNull ? "null" : quoted(text)
        }
        if let sequence = node.sequence {
            let items = sequence.map { text(of: $0, depth: depth + 1) }
            guard items.allSatisfy({ $0 != nil }) else { return nil }
            return "[" + items.compactMap(\.self).joined(separator: ",") + "]"
        }
        guard let mapping = node.mapping else { return nil }
        var items: [String] = []
        for entry in mapping {
            guard let value = text(of: entry.value, depth: depth + 1) else { return nil }
            items.append(quoted(entry.name) + ":" + value)
        }
        return "{" + items.joined(separator: ",") + "}"
    }
}
