import AccessControl
import HTTPTypes

@testable import PrometheusAPI

/// The text of `docs/reference/api.md`.
enum APIReference {
    static func markdown(_ sections: [RouteSection]) -> String {
        introduction + errors
            + sections.map { section in
                "\n## \(section.title)\n\n" + served(section) + "\n"
                    + section.routes.map(entry).joined()
            }.joined() + absent
    }

    private static var absent: String {
        """

        ## Paths of Cortex and Mimir without a counterpart

        Requests for these paths get status 404. The response body contains the advice shown in the table.

        | Path | Advice |
        | --- | --- |

        """
            + UnknownPaths.absent.map { entry in
                "| \(entry.paths.map { "`\($0)`" }.joined(separator: ", ")) | \(entry.advice) |\n"
            }.joined()
    }

    private static let introduction = """
        # HTTP API

        This page is generated from the table of routes: change the route, then run `make docs`.

        The start page `/` of each process, also at `/prometheus/` and `/api/prom/`, lists the routes that the process
        serves. `engram` serves all of them except `/ingester/mode` and `/ingester/shutdown`.

        - **Tenant.** If `auth.mode` is `header`, the header `X-Scope-OrgID` names the tenant. Some routes take several
          tenants, as in `a|b`. If `auth.mode` is `none`, the header is ignored. Clients that cannot send the header can
          name the tenant in the path: `/t/team-a/prometheus/api/v1/query`. If a request names a tenant in both
          places, the names must be equal.
        - **Scope.** If `auth.mode` is `token`, each request needs an [access token](../operation/access.md) with the scope of its
          route.
        - **Operators.** Routes for operators need no tenant, and show or change data of the whole process. If
          `auth.mode` is `token`, these routes need an access token that is valid for all tenants. In the other modes, a
          proxy in front of Engram should keep tenants away from these routes, and from all routes with the scope
          `admin`.
        - **Parameters** are in the URL or, with POST, in a form of at most 4 MiB
          (`application/x-www-form-urlencoded` or `multipart/form-data`). A larger form is answered 413, and any other
          body 415. Writes, remote read, rollbacks of rules and changes of limits take their parameters only from the
          URL. The URL and the headers together may be at most 1 MiB long; longer ones are answered 431. A time is a
          number of seconds since 1970, with decimals if needed, or RFC 3339. A duration is a number of seconds or text
          such as `1h30m`.
        - **Methods.** HEAD works wherever GET does. If a path does not take a method, the answer is 405, and `Allow` lists
          the methods that it takes.
        - **Hosts.** If a request is addressed to a host name that the server does not answer for, the response is 421;
          see [`http.hostNames`](configuration.md#httphostnames).
        - **Web pages.** If a web page of another origin makes a browser send a request that can change something, the
          response is 403. Scripts on a page of another origin can read responses if
          [`http.corsOrigin`](configuration.md#httpcorsorigin) names that origin.
        - **OpenAPI.** `/prometheus/api/v1/openapi.yaml` describes the routes of a process as an OpenAPI document.
        - **Compression.** Answers to queries are compressed with zstd or gzip if `Accept-Encoding` allows it.

        ## Errors

        Remote write, imports, remote read, federation, the configuration of rules and `/config` report errors as plain
        text. Most other routes report them as JSON:

        ```json
        {"status":"error","errorType":"bad_data","error":"no match[] parameter provided"}
        ```

        If the tenant is missing, the answer is 401. [Access tokens](../operation/access.md#use-a-token) can be refused with 401 and
        403.

        | Status | `errorType` |
        | --- | --- |

        """

    private static var errors: String {
        APIError.Kind.allCases
            .map { "| \($0.status.code) | `\($0.rawValue)` |\n" }
            .joined()
    }

    private static func served(_ section: RouteSection) -> String {
        let executables = section.executables.map { "`\($0.rawValue)`" }.joined(separator: ", ")
        let note = section.note.isEmpty ? "" : " \(section.note)"
        let servers = executables.isEmpty ? "`engram`" : "\(executables) and `engram`"
        return "Served by \(servers).\(note)\n"
    }

    private static func entry(_ route: Route) -> String {
        let methods = route.methods.map(\.rawValue).joined(separator: ", ")
        var text = "\n### \(methods) `\(route.paths[0])`\n\n\(route.summary)\n\n"
        text += "- For: \(caller(route.access))\n"
        if let scope = route.scope {
            let other = route.otherScope.map { " or `\($0.rawValue)`" } ?? ""
            text += "- Scope: `\(scope.rawValue)`\(other)\n"
        }
        if route.paths.count > 1 {
            let others = route.paths.dropFirst().map { "`\($0)`" }.joined(separator: ", ")
            text += "- Also at: \(others)\n"
        }
        for (status, meaning) in route.answers { text += "- \(status): \(meaning)\n" }
        guard !route.parameters.isEmpty else { return text }
        text += "\n| Parameter | Meaning |\n| --- | --- |\n"
        for parameter in route.parameters {
            let required = parameter.example.map { "; required, such as `\($0)`" } ?? ""
            text += "| `\(parameter.name)` | \(parameter.meaning)\(required) |\n"
        }
        return text
    }

    private static func caller(_ access: Route.Access) -> String {
        switch access {
        case .anyone: "anyone"
        case .operators: "operators"
        case .tenant: "one tenant"
        case .tenants: "one tenant or several"
        case .optionalTenants:
            "any tenants or none; their limits decide which PromQL features are on"
        }
    }
}
