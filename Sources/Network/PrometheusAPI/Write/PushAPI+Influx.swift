internal import AccessControl
internal import Distribution
internal import HTTPTypes
internal import Hummingbird
internal import JSONCoding
internal import RemoteWrite
internal import TextFormats

/// The line protocol of InfluxDB, with the responses that its clients expect.
extension PushAPI {
    var influxRoutes: [Route] {
        [
            Route(
                [.post],
                // The paths of InfluxDB 2, 1 and 3, of VictoriaMetrics, and of Mimir.
                [
                    "/api/v2/write", "/write", "/api/v3/write_lp", "/influx/write",
                    "/influx/api/v2/write", "/api/v1/push/influx/write",
                ],
                for: .tenant,
                scope: .write,
                "Stores samples sent in the InfluxDB line protocol.",
                parameters: [
                    Route.Parameter(
                        "precision",
                        "the unit of timestamps; by default inferred from their magnitude"
                    ),
                    Self.extraLabel,
                ],
                answers: [
                    204:
                        "all numeric fields are stored, unless another HA replica is elected; `X-Engram-Warning` counts the dropped string fields",
                    400: "the message says what was refused and why; the rest is stored",
                    403: "the tenant may not write",
                    413: "the request is too large",
                    415: "the encoding is not supported",
                    429: "the tenant sends too fast; `Retry-After` says when to try again",
                    503: "the data might not be stored; try again after `Retry-After`",
                ],
                failure: { error, _ in Self.influxResponse(to: WriteFailure(error)) },
                handler: pushInflux
            ),
            Route(
                [.get],
                ["/ping", "/influx/ping"],
                for: .anyone,
                "Tells a client of InfluxDB that the server is there.",
                answers: [204: "always"]
            ) { _, _ in
                var response = Response(status: .noContent)
                if let name = Self.influxVersion { response.headers[name] = "1.8.0" }
                return response
            },
        ]
    }

    /// The InfluxDB version header, without which some clients fail.
    ///
    /// Engram reports version 1.8, because that version serves the paths of both InfluxDB 1 and 2.
    private static let influxVersion = HTTPField.Name("X-Influxdb-Version")

    @Sendable private func pushInflux(
        _ request: Request,
        _ context: APIContext
    ) async throws -> Response {
        let parameters = FormParameters(urlOf: request, context)
        let format = InfluxFormat(
            precision: try Self.precision(parameters.first("precision")),
            now: endpoint.now(),
            extraLabels: try Self.extraLabels(in: parameters)
        )
        let compression = try WriteContent.compression(named: request.headers[.contentEncoding])
        let reader = BodyReader(format, compression)
        let outcome = try await endpoint.store(request, context, with: reader)
        // Respond as Telegraf expects: it does not retry a batch if the error says "partial write", and it accepts only
        // 204 as success.
        var response =
            outcome.message.map {
                Self.influxResponse(to: WriteFailure(.badRequest, "partial write: " + $0))
            } ?? Response(status: .noContent)
        if let note = format.skippedStrings?.note { response.addHeaders(forWarnings: [note]) }
        return response
    }

    private static func precision(_ text: String?) throws(WriteFailure) -> InfluxPrecision? {
        guard let text else { return nil }
        guard let precision = InfluxPrecision(parameter: text) else {
            throw WriteFailure(
                .badRequest,
                "precision \"\(text.prefix(100))\" is not one of ns, us, ms, s, m, h and auto"
            )
        }
        return precision
    }

    /// Makes an error response; clients of InfluxDB 1 and 3 read `error`, and clients of InfluxDB 2 read `message`.
    private static func influxResponse(to failure: WriteFailure) -> Response {
        let code =
            switch failure.status {
            case .unauthorized: "unauthorized"
            case .forbidden: "forbidden"
            case .contentTooLarge: "request too large"
            case .unsupportedMediaType: "unsupported media type"
            case .tooManyRequests: "too many requests"
            case .serviceUnavailable: "unavailable"
            default: "invalid"
            }
        return failure.completing(
            .json(JSONBuffer(["code": code, "message": failure.text, "error": failure.text]))
        )
    }
}
