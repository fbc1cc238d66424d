internal import MetricsModel
internal import PromQL
internal import YAMLCoding

/// Converts the YAML of rule groups to and from the form in which groups are stored.
enum GroupForm {
    private static let groupFields: [ByteString] = [
        "name", "interval", "query_offset", "limit", "source_tenants", "rules", "labels",
    ]
    private static let ruleFields: [ByteString] = [
        "record", "alert", "expr", "for", "keep_firing_for", "labels", "annotations",
    ]
    private static let durationFields: Set<ByteString> = [
        "interval", "query_offset", "evaluation_delay", "for", "keep_firing_for",
    ]

    /// Converts older spellings in a group's YAML to the current form.
    ///
    /// The field `evaluation_delay`, which is Mimir's older name, is renamed to `query_offset`. In addition, earlier
    /// versions of Engram stored a null field as the text "null" or "~". Such a field is dropped if it cannot really
    /// have that text as its value, as with a duration.
    static func adapted(_ group: YAMLNode) -> YAMLNode {
        guard var entries = group.mapping?.filter({ !isNullDuration($0) }) else { return group }
        let hasOffset = entries.contains { $0.key == "query_offset" }
        for (index, entry) in entries.enumerated() {
            if entry.key == "evaluation_delay", !hasOffset { entries[index].key = "query_offset" }
            if entry.key == "rules", let rules = entry.value.sequence {
                entries[index].value.content = .sequence(rules.map(adaptedRule))
            }
        }
        return YAMLNode(.mapping(entries), at: group.position)
    }

    private static func adaptedRule(_ rule: YAMLNode) -> YAMLNode {
        guard var entries = rule.mapping?.filter({ !isNullDuration($0) }) else { return rule }
        let names = entries.filter { isName($0) && $0.value.text != "" }
        if names.count == 2, let unset = names.first(where: isSpelledAsNull) {
            entries.removeAll { $0.key == unset.key }
        }
        return YAMLNode(.mapping(entries), at: rule.position)
    }

    /// The group with its labels moved into each of its rules.
    static func withoutGroupLabels(_ group: YAMLNode) -> YAMLNode {
        guard let common = group["labels"]?.mapping, let entries = group.mapping else {
            return group
        }
        let rules = list(group["rules"] ?? group) { rule in
            let own = rule["labels"]?.mapping ?? []
            let names = Set(own.map(\.key))
            let labels = YAMLNode(.mapping(own + common.filter { !names.contains($0.key) }))
            let others = rule.mapping?.filter { $0.key != "labels" } ?? []
            return YAMLNode(.mapping(others + [YAMLNode.Entry("labels", labels)]))
        }
        let others = entries.filter { $0.key != "labels" && $0.key != "rules" }
        return YAMLNode(.mapping(others + [YAMLNode.Entry("rules", rules)]))
    }

    private static func isName(_ entry: YAMLNode.Entry) -> Bool {
        entry.key == "record" || entry.key == "alert"
    }

    private static func isNullDuration(_ entry: YAMLNode.Entry) -> Bool {
        durationFields.contains(entry.key) && (entry.value.isNull || isSpelledAsNull(entry))
    }

    private static func isSpelledAsNull(_ entry: YAMLNode.Entry) -> Bool {
        entry.value.text.map { !$0.isEmpty && YAMLNode.isSpellingOfNull($0) } ?? false
    }

    /// The stored form of a valid group.
    ///
    /// - Parameter limit: The parsed value of the group's `limit` field.
    static func normalized(_ group: YAMLNode, limit: Int) -> YAMLNode {
        selected(groupFields, of: group) { name, value in
            switch name {
            case "rules": list(value, normalizedRule)
            case "labels": texts(value)
            case "source_tenants": list(value, text)
            case "limit": limit == 0 ? nil : YAMLNode(.scalar("\(limit)", .plain))
            default: scalar(name, value)
            }
        }
    }

    private static func normalizedRule(_ rule: YAMLNode) -> YAMLNode {
        selected(ruleFields, of: rule) { name, value in
            name == "labels" || name == "annotations" ? texts(value) : scalar(name, value)
        }
    }

    /// A mapping of the node's non-empty fields, in the order of `names`.
    ///
    /// Each field is passed through `change`, and is dropped if `change` returns nil.
    private static func selected(
        _ names: [ByteString],
        of node: YAMLNode,
        _ change: (ByteString, YAMLNode) -> YAMLNode?
    ) -> YAMLNode {
        let entries = names.compactMap { name -> YAMLNode.Entry? in
            guard let value = node[name], !isEmpty(value) else { return nil }
            return change(name, value).map { YAMLNode.Entry(name.string, $0) }
        }
        return YAMLNode(.mapping(entries))
    }

    private static func isEmpty(_ value: YAMLNode) -> Bool {
        switch value.content {
        case .scalar: value.text == ""
        case .sequence(let elements): elements.isEmpty
        case .mapping(let entries): entries.isEmpty
        }
    }

    /// Returns the stored form of a field: a duration in canonical form, or other text unchanged.
    ///
    /// - Returns: nil if the field is a duration of zero and is therefore omitted.
    private static func scalar(_ name: ByteString, _ value: YAMLNode) -> YAMLNode? {
        guard durationFields.contains(name),
            let milliseconds = try? RuleDuration.milliseconds(value.text ?? "")
        else { return text(value) }
        // A `query_offset` of 0 is kept, because it overrides the default.
        guard milliseconds != 0 || name == "query_offset" else { return nil }
        return YAMLNode(.scalar(DurationText.text(milliseconds: milliseconds), .plain))
    }

    private static func list(_ node: YAMLNode, _ change: (YAMLNode) -> YAMLNode) -> YAMLNode {
        YAMLNode(.sequence((node.sequence ?? []).map(change)))
    }

    private static func texts(_ node: YAMLNode) -> YAMLNode {
        YAMLNode(.mapping((node.mapping ?? []).map { YAMLNode.Entry($0.name, text($0.value)) }))
    }

    /// Returns the node's text as a quoted scalar, or as a block scalar if the text has several lines.
    ///
    /// The quotes keep a text that looks like a number from being read as a number.
    static func text(_ node: YAMLNode) -> YAMLNode {
        let text = node.text ?? ""
        return YAMLNode(.scalar(text, text.utf8.contains(UInt8(ascii: "\n")) ? .block : .quoted))
    }
}
