internal import Hummingbird
internal import PromQL
internal import Querying

/// Routes that parse or format a query without running it.
extension QueryAPI {
    /// The maximum total size in bytes of the indentation of a formatted query.
    ///
    /// It bounds the time for formatting too, because each level of the syntax tree copies the text below it.
    private static let maximumIndentationSize = 2 << 20

    /// The formatted expression, on several lines if it is long.
    @Sendable func formatQuery(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        let expression = try expression(context, parameters)
        guard expression.indentationSize <= Self.maximumIndentationSize else {
            throw APIError(.execution, "the query has too many deeply nested parts to be formatted")
        }
        var json = JSONBuffer()
        json.raw("{\"status\":\"success\",\"data\":")
        json.string(expression.pretty)
        json.raw("}")
        return json
    }

    /// Responds with the syntax tree of the query.
    @Sendable func parseQuery(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        let expression = try expression(context, parameters)
        var tree = SyntaxTreeJSON()
        tree.json.raw("{\"status\":\"success\",\"data\":")
        tree.node(expression)
        tree.json.raw("}")
        return tree.json
    }

    /// The expression of the parameter `query`, parsed with the features that are on for the caller.
    func expression(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) throws -> Expression {
        let language = features(for: context.requestedTenants).language
        do {
            return try Parser.parse(
                parameters.text("query") ?? "",
                features: language,
                control: context.memory.parserControl
            )
        } catch let error as ParseError {
            throw APIError(QueryError.parse(error))
        }
    }
}
