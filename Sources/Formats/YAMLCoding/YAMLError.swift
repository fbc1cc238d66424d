/// The cause and position of a YAML parsing error.
///
/// It never quotes a value from the input, because the value may be a password.
package struct YAMLError: Error, Sendable, Equatable, CustomStringConvertible {
    package enum Cause: Sendable, Equatable {
        /// The text is not YAML; the reason is in the words of libyaml.
        case syntax(String, isIndentedWithTab: Bool = false)
        case aliasWithoutAnchor
        /// A mapping has the same key twice; `key` is cut to ``MessageLimits/maximumExcerptSize`` bytes.
        case repeatedKey(key: String, firstLine: Int)
        case keyIsNotScalar
        case mergedValueIsNotMapping
        case secondDocument
        case tagDirective
        case tooDeep(limit: Int)
        case tooManyNodes(limit: Int)
        case tooMuchRepeated(limit: Int)
    }

    package var cause: Cause
    package var position: YAMLPosition

    package init(_ cause: Cause, at position: YAMLPosition) {
        self.cause = cause
        self.position = position
    }

    /// The cause in words.
    package var reason: String {
        switch cause {
        case .syntax(let reason, let isIndentedWithTab):
            reason + (isIndentedWithTab ? "; indent with spaces, not with tabs" : "")
        case .aliasWithoutAnchor:
            "this alias has no anchor before it; a text that starts with * needs quotes"
        case .repeatedKey(let key, let line): "the key \"\(key)\" is already set in line \(line)"
        case .keyIsNotScalar: "a key must be a text, not a list or a mapping"
        case .mergedValueIsNotMapping: "the value of << must be a mapping or a list of mappings"
        case .secondDocument: "a second YAML document starts here; only one is allowed"
        case .tagDirective: "%TAG directives are not supported"
        case .tooDeep(let limit): "lists and mappings are nested more than \(limit) levels deep"
        case .tooManyNodes(let limit):
            "the YAML has more than \(limit) keys and values, counting those that aliases repeat"
        case .tooMuchRepeated(let limit): "aliases repeat more than \(limit) bytes"
        }
    }

    package var description: String {
        "line \(position.line), column \(position.column): \(reason)"
    }
}
