internal import HTTPTypes
internal import Hummingbird
internal import MetricsModel
internal import NIOCore
internal import Querying

extension QueryAPI {
    var federationRoutes: [Route] {
        [
            Route(
                [.get],
                Route.prefixes.map { "\($0)/federate" },
                for: .tenants,
                showsOnlyVisible: true,
                "Exposes the newest sample of each matching series, for a Prometheus to scrape (federation).",
                parameters: [
                    .init(
                        "match[]",
                        "a selector; repeat it for several; without one, nothing matches"
                    )
                ],
                answers: [
                    200:
                        "the text format, OpenMetrics or protobuf, as `Accept` asks; only protobuf has native histograms"
                ],
                failure: { error, _ in .text(failure: error) },
                handler: federate
            )
        ]
    }

    @Sendable private func federate(
        _ request: Request,
        _ context: APIContext
    ) async throws -> Response {
        let parameters = try await QueryParameterReader(request, context, now: now())
        let tenants = try context.tenants
        let format = ExpositionFormat(accept: request.headers[values: .accept])
        let codings = request.headers[values: .acceptEncoding]
        let isCompressed = ContentCoding.preferred(in: codings, knowsZstd: false) == .gzip
        return try await whilePresent(request, context) {
            let answer = try ExpositionAnswer(
                format,
                isCompressed: isCompressed,
                spool: AnswerSpool(in: spoolDirectories, context.memory)
            ) {
                try checkSize($0, tenants)
            }
            let warnings = try await querier.seriesReader.newestSamples(
                of: tenants,
                matching: try parameters.selectors(),
                at: parameters.now,
                labels: { format.labels(of: $0) },
                newFile: { [spoolDirectories] in try ReadSpool(in: spoolDirectories, context.memory)
                },
                answer.add
            )
            var response: Response
            switch try answer.finish() {
            case .short(let bytes):
                let text = AnswerText(bytes: bytes, type: format.contentType)
                response = try await compressed(text, request, context)
            case .long(let spool):
                response = Response(status: .ok, headers: [.contentType: format.contentType])
                response.headers[.vary] = "Accept-Encoding"
                if isCompressed { response.headers[.contentEncoding] = ContentCoding.gzip.rawValue }
                response.body = spool.body(to: context.connection)
            }
            response.addHeaders(forWarnings: warnings + answer.warnings)
            return response
        }
    }
}
