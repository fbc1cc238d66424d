internal import HTTPTypes
internal import Hummingbird

/// Redirects browsers from the root, and from the paths of Prometheus' UI, to the corresponding Engram page.
enum WebRedirect {
    /// The pages of the web interface, keyed by the names of the corresponding pages of Prometheus.
    private static let pages = [
        "graph": "explore", "query": "explore", "alerts": "alerts", "rules": "alerts",
        "tsdb-status": "cardinality",
    ]

    /// The paths that redirect to a page of the web interface.
    ///
    /// Under the prefix `/api/prom`, only `graph` redirects, because `/api/prom/rules` is an API route.
    static let paths =
        ["/ui", "/api/prom/graph"]
        + pages.keys.sorted().flatMap { ["/\($0)", "/prometheus/\($0)"] }

    static func response(to request: Request) -> Response {
        let name = request.uri.path.split(separator: "/").last.map(String.init) ?? ""
        let place = place(name, query: request.uri.query ?? "")
        return Response(
            status: .found,
            headers: [.location: "\(request.pathToRoot)ui/\(place)", .vary: "Accept"]
        )
    }

    /// Returns the relative URL of the target page, with the query parameters in the fragment, where no proxy sees
    /// them.
    private static func place(_ name: String, query: String) -> String {
        let parameters = query.split(separator: "&")
        // A URL with exactly the parameters `g0.expr` and `g0.tab=1` is an alert's `generatorURL`, so open the Alerts
        // page. That page forwards to Explore if no rule has the expression.
        if name == "graph", parameters.count == 2, parameters[0].hasPrefix("g0.expr="),
            parameters[1] == "g0.tab=1"
        {
            return "alerts#" + parameters[0].dropFirst("g0.".count)
        }
        guard !query.isEmpty else { return pages[name] ?? "start" }
        return "\(pages[name] ?? "explore")#\(query)"
    }
}

extension Request {
    /// The relative path to the root, such as `../`; links are relative, because a proxy may add a path prefix.
    var pathToRoot: String {
        String(repeating: "../", count: uri.path.dropFirst().count { $0 == "/" })
    }
}
