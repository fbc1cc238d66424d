internal import YAMLCoding

/// Expands the variables in a value as Cortex and Mimir do with `-config.expand-env`, assuming that no variable is set.
struct VariableExpansion {
    /// The value with each variable replaced by its default, such as `30d` for `${KEEP:30d}`; nil if a variable has no
    /// default.
    private(set) var value: YAMLNode?
    /// Whether a default was used.
    private(set) var hasDefault = false

    private var isIncomplete = false

    init(of entry: YAMLNode.Entry) {
        let expanded = expand(entry.value, hasGroups: entry.name == "metric_relabel_configs")
        value = isIncomplete ? nil : expanded
    }

    /// - Parameter hasGroups: Whether `${name}` stands for a capture group of a regular expression, and so is not
    ///   expanded.
    private mutating func expand(_ node: YAMLNode, hasGroups: Bool) -> YAMLNode {
        var node = node
        switch node.content {
        case .scalar(let text, let style):
            node.content = .scalar(expand(text, hasGroups: hasGroups), style)
        case .sequence(let elements):
            node.content = .sequence(elements.map { expand($0, hasGroups: hasGroups) })
        case .mapping(var entries):
            for index in entries.indices {
                entries[index].value = expand(entries[index].value, hasGroups: hasGroups)
            }
            node.content = .mapping(entries)
        }
        return node
    }

    private mutating func expand(_ text: String, hasGroups: Bool) -> String {
        guard text.utf8.contains(UInt8(ascii: "$")) else { return text }
        // `$NAME` counts as a variable only at the start; elsewhere it is more likely part of a password or a regex.
        if !hasGroups, text.hasPrefix("$"), text.dropFirst().first?.isLetter == true {
            isIncomplete = true
        }
        var result = ""
        var rest = text[...]
        while let start = rest.firstRange(of: "${"),
            let end = rest[start.upperBound...].firstIndex(of: "}")
        {
            let variable = rest[start.upperBound..<end]
            if let colon = variable.firstIndex(of: ":") {
                hasDefault = true
                result += rest[..<start.lowerBound]
                result += variable[colon...].dropFirst()
            } else {
                if !hasGroups { isIncomplete = true }
                result += rest[...end]
            }
            rest = rest[end...].dropFirst()
        }
        return result + rest
    }
}
