internal import CHashing

/// Relabels a tenant's series before they are stored: it applies the rules in order, and then removes the
/// ``droppedLabels``.
///
/// The rules are compiled once and never change. Applying them allocates memory and takes microseconds, so callers
/// cache the result for each series.
public final class Relabeling: Sendable, Equatable {
    public let rules: [RelabelRule]
    /// Names of the labels that are removed at the end.
    public let droppedLabels: [String]
    /// A hash of ``rules`` and ``droppedLabels``.
    ///
    /// Caches use it as part of their keys, so that an entry made under one configuration is not used under another.
    public let salt: UInt64
    private let steps: [Step]

    /// One compiled rule.
    private struct Step: Sendable {
        let rule: RelabelRule
        let expression: RegularExpression
        let replacement: ReplacementTemplate
        let target: ReplacementTemplate
        /// Whether neither the replacement nor the target label refers to a capture group.
        let isFixed: Bool
    }

    /// The maximum size in bytes of a relabelled value; the limit on label values cannot be configured higher.
    ///
    /// If a rule produces a longer value, relabelling stops, and the series is then refused because that value is too
    /// long.
    static let maximumValueSize = 1 << 16

    /// - Throws: The error of the first invalid rule.
    public init(
        rules: [RelabelRule],
        droppedLabels: [String] = []
    ) throws(RelabelRuleError) {
        var steps: [Step] = []
        for (index, rule) in rules.enumerated() {
            if let fault = rule.fault { throw RelabelRuleError(index: index, fault: fault) }
            guard let expression = try? RegularExpression(rule.regex) else {
                preconditionFailure("the expression \(rule.regex) was found right")
            }
            steps.append(
                Step(
                    rule: rule,
                    expression: expression,
                    replacement: ReplacementTemplate(rule.replacement, for: expression),
                    target: ReplacementTemplate(rule.targetLabel, for: expression),
                    isFixed: ![rule.replacement, rule.targetLabel].contains(
                        where: ReplacementTemplate.hasReferences
                    )
                )
            )
        }
        self.steps = steps
        self.rules = rules
        self.droppedLabels = droppedLabels
        salt = Self.salt(of: rules, droppedLabels)
    }

    public static func == (one: Relabeling, other: Relabeling) -> Bool {
        one === other
            || one.rules == other.rules && one.droppedLabels.hasSameBytes(as: other.droppedLabels)
    }

    /// The labels with which a series is stored; nil if it is dropped or has no labels left.
    ///
    /// - Parameter key: A canonical series key. If it is not valid UTF-8, it is returned unchanged.
    public func apply(to key: UnsafeBufferPointer<UInt8>) -> Labels? {
        guard var labels = RelabeledSet(key) else { return Labels(unchecked: Array(key)) }
        for step in steps {
            guard Self.apply(step, to: &labels) else { return nil }
            // Keep the long value even if its label is to be dropped, so that the series is refused.
            guard !labels.hasLargeValue else { return labels.encoded }
        }
        for name in droppedLabels { labels.remove(name) }
        let result = labels.encoded
        return result.isEmpty ? nil : result
    }

    /// - Returns: Whether to keep the series.
    private static func apply(_ step: Step, to labels: inout RelabeledSet) -> Bool {
        let rule = step.rule
        switch rule.action {
        case .labelmap:
            for (name, value) in labels.pairs {
                guard let captures = step.expression.captures(in: name) else { continue }
                labels.set(step.replacement.expand(captures), value)
            }
            return true
        case .labeldrop, .labelkeep:
            for (name, _) in labels.pairs
            where step.expression.matches(name) == (rule.action == .labeldrop) {
                // `labelkeep` never removes the temporality and sender labels of a delta series. Without the
                // temporality label, queries would read the deltas as a counter that does not grow. Without the sender
                // label, the deltas of different senders would collide.
                if rule.action == .labelkeep, name == Labels.temporality || name == Labels.sender,
                    labels[Labels.temporality] == "delta"
                {
                    continue
                }
                labels.remove(name)
            }
            return true
        default: break
        }
        let value = rule.sourceLabels.map { labels[$0] }.joined(separator: rule.separator)
        switch rule.action {
        case .drop: return !step.expression.matches(value)
        case .keep: return step.expression.matches(value)
        case .dropequal: return !labels[rule.targetLabel].utf8.elementsEqual(value.utf8)
        case .keepequal: return labels[rule.targetLabel].utf8.elementsEqual(value.utf8)
        case .lowercase: labels.set(rule.targetLabel, value.simpleLowercased)
        case .uppercase: labels.set(rule.targetLabel, value.simpleUppercased)
        case .hashmod:
            labels.set(rule.targetLabel, "\(MD5.lastHalf(of: Array(value.utf8)) % rule.modulus)")
        case .replace: replace(step, value, in: &labels)
        case .labelmap, .labeldrop, .labelkeep: break
        }
        return true
    }

    private static func replace(_ step: Step, _ value: String, in labels: inout RelabeledSet) {
        if step.isFixed {
            guard step.expression.matches(value) else { return }
            labels.set(step.rule.targetLabel, step.rule.replacement)
            return
        }
        guard let captures = step.expression.captures(in: value) else { return }
        labels.set(step.target.expand(captures), step.replacement.expand(captures))
    }

    private static func salt(of rules: [RelabelRule], _ droppedLabels: [String]) -> UInt64 {
        var text: [UInt8] = []
        // Each string is prefixed with its length, so that ("ab", "c") and ("a", "bc") produce different input for the
        // hash.
        func add(_ part: String) {
            text += "\(part.utf8.count):".utf8
            text += part.utf8
        }
        for rule in rules {
            add("\(rule.sourceLabels.count)")
            rule.sourceLabels.forEach(add)
            for part in [
                rule.separator, rule.regex, "\(rule.modulus)", rule.targetLabel, rule.replacement,
                rule.action.rawValue,
            ] { add(part) }
        }
        add("\(droppedLabels.count)")
        droppedLabels.forEach(add)
        return text.withUnsafeBufferPointer { engram_xxh3_64($0.baseAddress, $0.count) }
    }
}

/// The error of an invalid rule.
public struct RelabelRuleError: Error, Equatable, CustomStringConvertible {
    /// The rule's position in the list, from 0.
    public let index: Int
    public let fault: String

    public var description: String { "rule \(index + 1): \(fault)" }
}

/// The labels of one series while rules change them.
private struct RelabeledSet {
    /// The labels, in no particular order, without empty values.
    private(set) var pairs: [(name: String, value: String)] = []
    private(set) var hasLargeValue = false

    /// Decodes a series key; returns nil if a name or value is not valid UTF-8.
    init?(_ key: UnsafeBufferPointer<UInt8>) {
        var cursor = LabelCursor(key)
        while let (name, value) = cursor.next() {
            guard let name = String(validating: name, as: UTF8.self),
                let value = String(validating: value, as: UTF8.self)
            else { return nil }
            pairs.append((name, value))
        }
    }

    var encoded: Labels { Labels(pairs.lazy.map { ($0.name, $0.value) }) }

    /// The value of a label; empty if it is absent.
    subscript(name: String) -> String {
        index(of: name).map { pairs[$0].value } ?? ""
    }

    /// Sets a label.
    ///
    /// An empty value removes it; an empty name is ignored.
    mutating func set(_ name: String, _ value: String) {
        guard !name.isEmpty else { return }
        if value.utf8.count > Relabeling.maximumValueSize { hasLargeValue = true }
        if let index = index(of: name) {
            if value.isEmpty { pairs.remove(at: index) } else { pairs[index].value = value }
        } else if !value.isEmpty {
            pairs.append((name, value))
        }
    }

    mutating func remove(_ name: String) {
        if let index = index(of: name) { pairs.remove(at: index) }
    }

    /// Finds a label by the UTF-8 bytes of its name, not by Unicode equivalence.
    private func index(of name: String) -> Int? {
        pairs.firstIndex { $0.name.utf8.elementsEqual(name.utf8) }
    }
}
