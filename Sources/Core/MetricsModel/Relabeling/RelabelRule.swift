/// One relabelling rule of Prometheus as configured; ``Relabeling`` applies it.
public struct RelabelRule: Sendable, Hashable {
    /// What a rule does; the actions have the same names as in Prometheus.
    public enum Action: String, Sendable, CaseIterable {
        /// Sets the target label to the replacement if the source labels match.
        case replace
        /// Drops series whose source labels do not match (`keep`) or match (`drop`).
        case keep
        case drop
        /// Drops series whose source labels differ from the target label (`keepequal`) or equal it
        /// (`dropequal`).
        case keepequal
        case dropequal
        /// Sets the target label to a hash of the source labels, modulo the modulus.
        case hashmod
        /// Copies each label whose name matches the regular expression; the replacement gives the name of the copy.
        case labelmap
        /// Removes labels whose names match (`labeldrop`) or do not match (`labelkeep`).
        case labeldrop
        case labelkeep
        /// Sets the target label to the source labels in lower or upper case.
        case lowercase
        case uppercase
    }

    /// Labels whose values are joined.
    ///
    /// An absent label has the empty value.
    public var sourceLabels: [String] = []
    public var separator = ";"
    /// The regular expression, which must match the whole joined value, or a whole label name.
    public var regex = Self.matchAll
    public var modulus: UInt64 = 0
    public var targetLabel = ""
    /// The replacement, which may refer to groups of the expression: `$1`, `${name}`.
    public var replacement = Self.firstGroup
    public var action = Action.replace

    static let matchAll = "(.*)"
    static let firstGroup = "$1"

    public init() {}

    /// Compares strings by their UTF-8 bytes, not by Unicode equivalence.
    public static func == (left: RelabelRule, right: RelabelRule) -> Bool {
        left.action == right.action && left.modulus == right.modulus && left.texts == right.texts
    }

    public func hash(into hasher: inout Hasher) {
        hasher.combine(action)
        hasher.combine(modulus)
        hasher.combine(texts)
    }

    private var texts: [ByteString] {
        ([separator, regex, targetLabel, replacement] + sourceLabels).map { ByteString($0) }
    }

    /// A message that says why the rule is invalid; nil if it is valid.
    ///
    /// The checks are the same as in Prometheus. For example, a `labeldrop` rule is refused if it sets a target label,
    /// which would have no effect.
    public var fault: String? {
        let isDefault =
            separator == ";" && modulus == 0 && replacement == Self.firstGroup
        switch action {
        case .replace, .hashmod, .lowercase, .uppercase, .keepequal, .dropequal:
            guard !targetLabel.isEmpty else { return "\(action.rawValue) needs a target_label" }
        case .labeldrop, .labelkeep:
            guard isDefault, sourceLabels.isEmpty, targetLabel.isEmpty else {
                return "\(action.rawValue) takes only a regex"
            }
        case .keep, .drop, .labelmap: break
        }
        switch action {
        case .hashmod:
            guard modulus > 0 else { return "hashmod needs a modulus above 0" }
        case .keepequal, .dropequal:
            guard isDefault, regex == Self.matchAll else {
                return "\(action.rawValue) takes only source_labels and a target_label"
            }
        case .lowercase, .uppercase:
            guard replacement == Self.firstGroup else {
                return "\(action.rawValue) takes no replacement"
            }
        default: break
        }
        do throws(RegularExpressionError) {
            _ = try RegularExpression(regex)
        } catch {
            return "regex \"\(regex)\" is invalid: \(error)"
        }
        return nil
    }
}
