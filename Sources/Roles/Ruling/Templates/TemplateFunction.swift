/// The functions that templates can call; raw values are their names.
enum TemplateFunction: String, Sendable {
    // Functions of Go's templates
    case and, or, not, call, eq, ne, lt, le, gt, ge, html, index, js, len, print, printf, println
    case slice, urlquery
    // Functions of Prometheus
    case args, externalURL, first, graphLink, humanize, humanize1024, humanizeDuration
    case humanizePercentage, humanizeTimestamp, label, match, now, parseDuration, pathPrefix, query
    case reReplaceAll, safeHtml, sortByLabel, stripDomain, stripPort, strvalue, tableLink, title
    case toDuration, toLower, toTime, toUpper, urlQueryEscape, value

    /// How many arguments the function takes.
    var arity: ClosedRange<Int> {
        switch self {
        case .externalURL, .now, .pathPrefix: 0...0
        case .args, .html, .js, .print, .println, .urlquery: 0...Int.max
        case .and, .or, .call, .eq, .index, .printf, .slice: 1...Int.max
        case .ne, .lt, .le, .gt, .ge, .label, .match, .sortByLabel: 2...2
        case .reReplaceAll: 3...3
        default: 1...1
        }
    }

    func checkArity(_ count: Int) throws(TemplateFault) {
        guard !arity.contains(count) else { return }
        let wanted =
            arity.upperBound == .max ? "at least \(arity.lowerBound)" : "\(arity.lowerBound)"
        throw .failed("wrong number of args for \(rawValue): want \(wanted) got \(count)")
    }
}
