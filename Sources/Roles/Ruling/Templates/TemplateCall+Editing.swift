/// Functions that change texts, and those that make links.
extension TemplateCall {
    func edited() throws(TemplateFault) -> TemplateValue {
        switch function {
        case .externalURL: return .text(context.externalURL)
        case .pathPrefix: return .text(URLText.path(of: context.externalURL))
        case .graphLink: return .text(URLText.graph(try text(0), asTable: false))
        case .tableLink: return .text(URLText.graph(try text(0), asTable: true))
        case .match: return .bool(try TemplatePattern(text(0), of: self).isFound(in: text(1)))
        case .reReplaceAll:
            let (replacement, source) = (try text(1), try text(2))
            let prefix = "regexp: Compile(`\(try text(0))`): "
            let pattern = try TemplatePattern(text(0), of: self, prefix: prefix)
            return .text(try pattern.replacingMatches(in: source, with: replacement))
        case .title: return .text(TitleCase.text(try text(0)))
        case .toUpper:
            return .text(Self.mapped(try text(0)) { $0.properties.uppercaseMapping })
        case .toLower:
            return .text(Self.mapped(try text(0)) { $0.properties.lowercaseMapping })
        case .stripPort:
            let text = try text(0)
            return .text(HostText(text)?.host ?? text)
        case .stripDomain: return .text(HostText.withoutDomain(try text(0)))
        default: return .text(EscapedText.query(try text(0)))
        }
    }

    /// Maps the case of each character that maps to a single character; others, such as `ß`, are unchanged.
    private static func mapped(
        _ text: String,
        _ mapping: (Unicode.Scalar) -> String
    ) -> String {
        var result = String.UnicodeScalarView()
        for scalar in text.unicodeScalars {
            let mapped = mapping(scalar).unicodeScalars
            // `İ` (U+0130) is an exception: it lowercases to `i` plus a combining dot, and only the `i` is used.
            let hasCounterpart = mapped.count == 1 || scalar == "\u{130}"
            result.append(hasCounterpart ? mapped.first ?? scalar : scalar)
        }
        return String(result)
    }
}
