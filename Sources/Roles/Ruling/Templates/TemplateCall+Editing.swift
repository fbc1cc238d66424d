internal import MetricsModel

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
        case .toUpper: return .text(try text(0).simpleUppercased)
        case .toLower: return .text(try text(0).simpleLowercased)
        case .stripPort:
            let text = try text(0)
            return .text(HostText(text)?.host ?? text)
        case .stripDomain: return .text(HostText.withoutDomain(try text(0)))
        default: return .text(EscapedText.query(try text(0)))
        }
    }
}
