internal import MetricsModel
internal import PromQL
internal import YAMLCoding

/// Reads the fields of mappings, and reports those that are wrong.
extension RuleFileReader {
    mutating func report(_ reason: @autoclosure () -> String, at node: YAMLNode) {
        report(reason(), at: node.position)
    }

    mutating func report(_ reason: @autoclosure () -> String, at position: YAMLPosition) {
        problemCount += 1
        guard problems.count < MessageLimits.maximumCount else { return }
        problems.append(RuleProblem(reason(), at: position, place: place))
    }

    mutating func warn(_ reason: String, at node: YAMLNode) {
        warningCount += 1
        guard warnings.count < MessageLimits.maximumCount else { return }
        warnings.append(RuleProblem(reason, at: node.position))
    }

    /// Quotes a name from the file for a message.
    static func quote(_ name: String) -> String { QuotedText.quote(MessageLimits.excerpt(name)) }

    /// Returns the entries of a mapping; if `known` is given, an entry with any other name is reported and skipped.
    mutating func entries(
        of node: YAMLNode,
        _ what: String,
        _ known: Set<ByteString>?
    ) -> [(name: String, value: YAMLNode)] {
        guard !node.isNull else { return [] }
        guard let mapping = node.mapping else {
            report("\(what) must be a mapping", at: node)
            return []
        }
        var entries: [(name: String, value: YAMLNode)] = []
        for entry in mapping {
            guard countEntry(at: node) else { break }
            if known?.contains(entry.key) == false {
                report("\(what) has no field \(Self.quote(entry.name))", at: entry.position)
            } else {
                entries.append((entry.name, entry.value))
            }
        }
        return entries
    }

    mutating func elements(of node: YAMLNode, _ name: String) -> [YAMLNode] {
        guard !node.isNull else { return [] }
        guard let sequence = node.sequence else {
            report("\(name) must be a list", at: node)
            return []
        }
        return sequence.filter { _ in countEntry(at: node) }
    }

    mutating func countEntry(at node: YAMLNode) -> Bool {
        entryCount += 1
        if entryCount == Self.maximumEntryCount {
            report("the file has more than \(Self.maximumEntryCount) entries", at: node)
        }
        return entryCount < Self.maximumEntryCount
    }

    /// Reads a mapping of labels or annotations.
    mutating func fields(_ node: YAMLNode, _ name: String) -> [Rule.Field] {
        entries(of: node, name, nil).map { entry in
            Rule.Field(name: entry.name, text: text(entry.value, entry.name))
        }
    }

    /// The text of a scalar: numbers as they are written, and an empty string for null.
    mutating func text(_ node: YAMLNode, _ name: String) -> String {
        guard let text = node.text else {
            report("\(MessageLimits.excerpt(name)) must be a text", at: node)
            return ""
        }
        return text
    }

    mutating func duration(_ node: YAMLNode, _ name: String) -> Int64 {
        let text = text(node, name)
        if node.isNull { return 0 }
        do throws(RuleDurationError) {
            return try RuleDuration.milliseconds(text)
        } catch {
            report("\(name): \(error.reason)", at: node)
            return 0
        }
    }

    mutating func integer(_ node: YAMLNode, _ name: String) -> Int {
        let text = text(node, name)
        if let value = node.number, let whole = Int(exactly: value.rounded(.towardZero)) {
            return whole
        }
        if !text.isEmpty { report("\(name) must be a number", at: node) }
        return 0
    }
}
