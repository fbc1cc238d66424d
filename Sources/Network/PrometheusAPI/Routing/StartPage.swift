internal import Hummingbird

/// The page at `/` and below each prefix, which lists what the process serves.
enum StartPage {
    /// The path that has the list even for browsers.
    private static let list = "/routes"

    /// - Parameter leadsToInterface: Whether browsers are sent on to the web interface.
    static func route(
        _ title: String,
        _ sections: [RouteSection],
        leadsToInterface: Bool
    ) -> Route {
        let page = html(title, sections)
        return Route(
            [.get],
            ["/"] + Route.prefixes.filter { !$0.isEmpty }.map { "\($0)/" } + [list],
            for: .anyone,
            "Lists what the process serves.",
            answers: [200: "a page"]
        ) { request, _ in
            // Probes and scripts do not name HTML; they get the answer that they always got.
            let isBrowser = request.headers[.accept]?.contains("text/html") == true
            return leadsToInterface && isBrowser && request.uri.path != list
                ? WebAPI.redirect(request)
                : .text(page, contentType: "text/html; charset=utf-8")
        }
    }

    private static func html(_ title: String, _ sections: [RouteSection]) -> String {
        let tables = sections.map { section in
            "<h2>\(section.title)</h2>\(section.note.isEmpty ? "" : "<p>\(section.note)</p>")<table>\n"
                + section.routes.map(row).joined(separator: "\n") + "\n</table>"
        }
        return """
            <!doctype html>
            <html lang="en"><head><meta charset="utf-8"><title>\(title)</title>
            <meta name="viewport" content="width=device-width, initial-scale=1">
            <style>
            :root { color-scheme: light dark }
            body { font: 16px/1.5 system-ui, sans-serif; max-width: 60rem; margin: 3rem auto; padding: 0 1rem }
            h2 { font-size: 1.2rem; margin: 1.5rem 0 0 }
            p { margin: .2rem 0 }
            td { padding: .2rem 1.5rem .2rem 0; vertical-align: top }
            td:first-child { width: 26rem; overflow-wrap: anywhere }
            a, code { font: inherit; font-family: ui-monospace, monospace }
            </style></head>
            <body><h1>\(title)</h1>
            \(tables.joined(separator: "\n"))
            </body></html>
            """
    }

    /// A link for GET, otherwise the method and the path.
    private static func row(_ route: Route) -> String {
        let path = HTMLText.escaped(route.paths[0])
        let cell =
            if let example = route.example {
                "<a href=\"\(HTMLText.escaped(example))\">\(path)</a>"
            } else {
                "<code>\(route.methods[0].rawValue) \(path)</code>"
            }
        return "<tr><td>\(cell)</td><td>\(HTMLText.escaped(route.summary))</td></tr>"
    }
}
