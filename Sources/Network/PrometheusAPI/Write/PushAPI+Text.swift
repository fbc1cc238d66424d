internal import AccessControl
internal import Distribution
internal import HTTPTypes
internal import Hummingbird
internal import MetricsModel
internal import RemoteWrite
internal import TextFormats

/// Prometheus' text format, OpenMetrics and JSON lines.
extension PushAPI {
    var textRoutes: [Route] {
        [
            Route(
                [.post, .put],
                QueryAPI.paths("import/prometheus").reversed() + [
                    "/api/v1/import/prometheus/metrics/**"
                ],
                for: .tenant,
                scope: .write,
                "Stores samples sent in the Prometheus text format or in OpenMetrics. If the path has a Pushgateway grouping key, the status is 200 instead of 204.",
                parameters: [Self.extraLabel, Self.timestamp],
                answers: WriteResponse.answers,
                failure: WriteResponse.response(to:of:),
                handler: pushText
            ),
            Route(
                [.post],
                QueryAPI.paths("import").reversed(),
                for: .tenant,
                scope: .write,
                "Stores samples sent in the JSON lines format of VictoriaMetrics.",
                parameters: [Self.extraLabel],
                answers: WriteResponse.answers,
                failure: WriteResponse.response(to:of:),
                handler: pushJSONLines
            ),
        ]
    }

    static let extraLabel = Route.Parameter(
        "extra_label",
        "`NAME=VALUE`, a label for every series; may be repeated"
    )

    private static let timestamp = Route.Parameter(
        "timestamp",
        "the timestamp for samples that have none, in milliseconds since 1970; by default now"
    )

    static func extraLabels(in parameters: FormParameters) throws(WriteFailure) -> Labels {
        let texts = parameters.all(extraLabel.name)
        guard texts.count <= maximumExtraLabels else {
            throw WriteFailure(.badRequest, "more than \(maximumExtraLabels) of extra_label")
        }
        var labels = Labels.empty
        for text in texts {
            guard let sign = text.utf8.firstIndex(of: UInt8(ascii: "=")), sign > text.startIndex
            else {
                throw WriteFailure(
                    .badRequest,
                    "extra_label \"\(text.prefix(100))\" is not of the form NAME=VALUE"
                )
            }
            labels = labels.setting(
                String(decoding: text.utf8[..<sign], as: UTF8.self),
                to: String(decoding: text.utf8[sign...].dropFirst(), as: UTF8.self)
            )
        }
        return labels
    }

    static let maximumExtraLabels = 100

    private static func time(in parameters: FormParameters) throws(WriteFailure) -> Int64? {
        guard let text = parameters.first(timestamp.name) else { return nil }
        guard let time = Int64(text) else {
            throw WriteFailure(
                .badRequest,
                "timestamp \"\(text.prefix(100))\" is not a whole number of milliseconds"
            )
        }
        return time
    }

    @Sendable private func pushText(
        _ request: Request,
        _ context: APIContext
    ) async throws -> Response {
        let type = ParameterizedValue(request.headers[.contentType] ?? "").value
        guard !type.hasPrefix("multipart/") else {
            throw WriteFailure(
                .unsupportedMediaType,
                "the body is a form; send the text itself, as `curl --data-binary` does"
            )
        }
        guard type != "application/vnd.google.protobuf" else {
            throw WriteFailure(
                .unsupportedMediaType,
                "the body is protobuf; choose the text format in the client"
            )
        }
        let parameters = FormParameters(urlOf: request, context)
        // Refuse unknown parameters, because ignoring a misspelled one would store the wrong series or times.
        if let name = parameters.undeclared.first?.name {
            throw WriteFailure(
                .badRequest,
                "\"\(name.prefix(100))\" is not a parameter; parameters are extra_label and timestamp"
            )
        }
        let groupingKey = context.parameters.getCatchAll()
        let format = MetricsTextFormat(
            dialect: type == "application/openmetrics-text" ? .openMetrics : nil,
            now: try Self.time(in: parameters) ?? endpoint.now(),
            extraLabels: try GroupingKey.labels(
                of: groupingKey,
                over: try Self.extraLabels(in: parameters)
            )
        )
        let compression = try WriteContent.compression(named: request.headers[.contentEncoding])
        let reader = BodyReader(format, compression)
        var response = WriteResponse.response(
            to: try await endpoint.store(request, context, with: reader)
        )
        // Answer 200 as a Pushgateway does, because some of its clients treat 204 as a failure.
        if !groupingKey.isEmpty, response.status == .noContent { response.status = .ok }
        return response
    }

    @Sendable private func pushJSONLines(
        _ request: Request,
        _ context: APIContext
    ) async throws -> Response {
        let labels = try Self.extraLabels(in: FormParameters(urlOf: request, context))
        let compression = try WriteContent.compression(named: request.headers[.contentEncoding])
        let reader = BodyReader(JSONLinesFormat(extraLabels: labels), compression)
        return WriteResponse.response(to: try await endpoint.store(request, context, with: reader))
    }
}
