package import YAMLCoding

extension PropertyText {
    /// Converts a YAML value to the syntax of flags and environment variables; nil if it has the wrong form.
    package func text(in node: YAMLNode) -> String? { node.text(as: form) }
}

extension YAMLNode {
    /// Converts the node to the syntax of flags.
    ///
    /// For example, `yes` becomes `true`, `1_500` becomes `1500`, and the items of a list are joined with commas.
    ///
    /// - Returns: nil if the node does not fit the form. Null counts as an empty structure, and fits no other form.
    package func text(as form: ValueForm) -> String? {
        if isNull, form != .structure { return nil }
        switch form {
        case .text, .duration: return text
        case .boolean: return boolean.map { "\($0)" } ?? text
        case .number, .size:
            if let integer { return "\(integer)" }
            return number == nil ? text : text?.filter { $0 != "_" }
        case .list:
            guard let sequence else { return text }
            let words = sequence.compactMap(\.text)
            return words.count == sequence.count ? words.joined(separator: ",") : nil
        case .structure: return StructuredValue.text(of: self)
        }
    }
}
