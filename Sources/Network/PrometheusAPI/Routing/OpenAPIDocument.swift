internal import HTTPTypes
internal import Hummingbird
internal import MetricsModel

/// The routes as an OpenAPI 3.1 document, from which tools can generate API clients.
enum OpenAPIDocument {
    static func route(_ title: String, _ sections: [RouteSection]) -> Route {
        let text = yaml(title, sections)
        return Route(
            [.get],
            QueryAPI.paths("openapi.yaml"),
            for: .anyone,
            "Describes the other routes of the process in machine-readable form.",
            answers: [200: "an OpenAPI document"]
        ) { _, _ in .text(text, contentType: "application/yaml; charset=utf-8") }
    }

    private static func yaml(_ title: String, _ sections: [RouteSection]) -> String {
        // Collect the operations by path, because a path may have a separate route for each method.
        var operations: [String: String] = [:]
        var paths: [String] = []
        for section in sections {
            for route in section.routes {
                let path = route.paths[0]
                if operations[path] == nil { paths.append(path) }
                operations[path, default: ""] +=
                    route.methods.map { operation($0, route, section.title) }.joined()
            }
        }
        return """
            openapi: 3.1.0
            info: {title: \(title.jsonQuoted()), version: "1"}
            servers: [{url: "/"}]
            components:
              securitySchemes:
                tenant: {type: apiKey, in: header, name: X-Scope-OrgID}
                token: {type: http, scheme: bearer}
            paths:

            """ + paths.map { "  \($0.jsonQuoted()):\n\(operations[$0] ?? "")" }.joined()
    }

    private static func operation(
        _ method: HTTPRequest.Method,
        _ route: Route,
        _ topic: String
    ) -> String {
        let name = method.rawValue.lowercased()
        let id = name + route.paths[0].map { $0.isLetter || $0.isNumber ? $0 : "_" }
        let isForm = method == .post || method == .put
        let (inPath, others) = (
            route.parameters.filter { route.paths[0].contains("{\($0.name)}") },
            route.parameters.filter { !route.paths[0].contains("{\($0.name)}") }
        )
        var text = """
                \(name):
                  operationId: \(id)
                  tags: [\(topic.jsonQuoted())]
                  summary: \(route.summary.jsonQuoted())
                  security: \(security(route))

            """
        let listed = inPath + (isForm ? [] : others)
        if !listed.isEmpty {
            text += "      parameters:\n"
            for parameter in listed {
                let place = inPath.contains { $0.name == parameter.name } ? "path" : "query"
                text += "        - {name: \(parameter.name.jsonQuoted()), in: \(place), "
                text += "required: \(parameter.example != nil), "
                text += "description: \(parameter.meaning.jsonQuoted()), "
                text += "schema: \(schema(parameter))\(example(parameter))}\n"
            }
        }
        if isForm, !others.isEmpty { text += form(others) }
        text += "      responses:\n"
        for (status, meaning) in route.answers {
            text += "        \"\(status)\": {description: \(meaning.jsonQuoted())}\n"
        }
        return text
    }

    /// The security requirements of a route, any one of which is sufficient.
    private static func security(_ route: Route) -> String {
        switch route.access {
        case .anyone: "[]"
        case .operators: "[{}, {token: []}]"
        case .tenant, .tenants: "[{tenant: []}, {token: []}]"
        case .optionalTenants: "[{}, {tenant: []}, {token: []}]"
        }
    }

    private static func form(_ parameters: [Route.Parameter]) -> String {
        let required = parameters.filter { $0.example != nil }.map { $0.name.jsonQuoted() }
        var text = """
                  requestBody:
                    content:
                      application/x-www-form-urlencoded:
                        schema:
                          type: object
                          required: [\(required.joined(separator: ", "))]
                          properties:

            """
        for parameter in parameters {
            text += "                \(parameter.name.jsonQuoted()): "
            text += "{description: \(parameter.meaning.jsonQuoted()), "
            text += String(schema(parameter).dropFirst()) + "\n"
        }
        return text
    }

    /// Returns the schema of a parameter; a parameter whose name ends with `[]` can be repeated, and so is an array.
    private static func schema(_ parameter: Route.Parameter) -> String {
        parameter.name.hasSuffix("[]") ? "{type: array, items: {type: string}}" : "{type: string}"
    }

    private static func example(_ parameter: Route.Parameter) -> String {
        guard let example = parameter.example?.jsonQuoted() else { return "" }
        return ", example: \(parameter.name.hasSuffix("[]") ? "[\(example)]" : example)"
    }
}
