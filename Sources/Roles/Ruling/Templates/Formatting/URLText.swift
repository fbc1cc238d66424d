/// Builds the link to an expression's graph or table for alerts and templates, and extracts the path of a URL.
enum URLText {
    /// The path and query string of a link to the page that shows an expression, without scheme and host.
    static func graph(_ expression: String, asTable: Bool) -> String {
        "/graph?g0.expr=" + EscapedText.query(expression) + "&g0.tab=" + (asTable ? "1" : "0")
    }

    static func path(of url: String) -> String {
        var rest = Substring(url)
        if let scheme = rest.range(of: "://") { rest = rest[scheme.upperBound...] }
        let path = rest.firstIndex(of: "/").map { rest[$0...] } ?? ""
        return String(path.prefix { $0 != "?" && $0 != "#" })
    }
}

extension Substring {
    /// The range of the first occurrence of a text.
    fileprivate func range(of text: String) -> Range<Index>? {
        var start = startIndex
        while start < endIndex {
            if self[start...].hasPrefix(text) { return start..<index(start, offsetBy: text.count) }
            start = index(after: start)
        }
        return nil
    }
}
