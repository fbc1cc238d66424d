package import YAMLCoding

extension PropertyText {
    /// A value of a file as flags and variables write it; nil if the property has no such values.
    package func text(in node: YAMLNode) -> String? { node.text(as: form) }
}

extension YAMLNode {
    /// The value as flags and variables write it: `true` for `yes`, `1500` for `1_500`, a list with commas.
    ///
    /// - Returns: nil if the form has no such values. Null is an empty structure, and no value of any other form.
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
