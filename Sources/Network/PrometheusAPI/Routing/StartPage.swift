internal import Hummingbird

/// The page at `/` and below each prefix, which lists what the process serves.
enum StartPage {
    /// The path that shows the list of routes without redirecting browsers to the web interface.
    private static let list = "/routes"

    /// The CSS of the web interface; it is inlined, because not every process serves the style sheets.
    private static let style = WebFiles.plainStyle

    /// - Parameter leadsToInterface: Whether browsers are redirected to the web interface.
    static func route(
        _ title: String,
        _ sections: [RouteSection],
        leadsToInterface: Bool
    ) -> Route {
        Route(
            [.get],
            ["/"] + Route.prefixes.filter { !$0.isEmpty }.map { "\($0)/" } + [list],
            for: .anyone,
            "Lists what the process serves.",
            answers: [200: "a page", 302: "a browser is redirected to the web interface"]
        ) { request, _ in
            // Probes and scripts do not ask for HTML, so they are not redirected.
            let isBrowser = request.headers[.accept]?.contains("text/html") == true
            return leadsToInterface && isBrowser && request.uri.path != list
                ? WebRedirect.response(to: request)
                : .text(
                    html(title, sections, root: request.pathToRoot),
                    contentType: "text/html; charset=utf-8"
                )
        }
    }

    /// - Parameter root: The prefix of links.
    private static func html(_ title: String, _ sections: [RouteSection], root: String) -> String {
        let tables = sections.map { section in
            "<h2>\(section.title)</h2>\(section.note.isEmpty ? "" : "<p>\(section.note)</p>")<table>\n"
                + section.routes.map { row($0, root: root) }.joined(separator: "\n") + "\n</table>"
        }
        return """
            <!doctype html>
            <html lang="en"><head><meta charset="utf-8"><title>\(title)</title>
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <style>
            \(style)
            td:first-child { width: 42%; overflow-wrap: anywhere }
            </style></head>
            <body><main><h1>\(title)</h1>
            \(tables.joined(separator: "\n"))
            </main></body></html>
            """
    }

    /// Makes the table row of a route, which shows a link for a GET route, and otherwise the method and the path.
    private static func row(_ route: Route, root: String) -> String {
        let path = HTMLText.escaped(route.paths[0])
        let cell =
            if let example = route.example {
                "<a class=\"mono\" href=\"\(root)\(HTMLText.escaped(String(example.dropFirst())))\">\(path)</a>"
            } else {
                "<code>\(route.methods[0].rawValue) \(path)</code>"
            }
        return "<tr><td>\(cell)</td><td>\(HTMLText.escaped(route.summary))</td></tr>"
    }
}
