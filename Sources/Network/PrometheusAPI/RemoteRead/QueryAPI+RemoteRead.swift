internal import AccessControl
internal import HTTPTypes
internal import Hummingbird
internal import MetricsModel
internal import NIOCore
internal import PromQL
internal import Querying
internal import RemoteWrite
internal import Scheduling

extension QueryAPI {
    var remoteReadRoutes: [Route] {
        [
            Route(
                [.post],
                Self.paths("read"),
                for: .tenants,
                changesState: false,
                scope: .read,
                showsOnlyVisible: true,
                "Returns the samples of the matching series by the remote read protocol of Prometheus.",
                parameters: [
                    .init(
                        "start_timestamps",
                        "`1` includes start timestamps; the client must support Prometheus' chunk encodings 4 (XOR2) and 6"
                    )
                ],
                answers: [
                    200:
                        "either a single message with all samples, or one message of chunks per series",
                    400:
                        "the request cannot be read, or accepts neither samples nor chunks as its response type",
                    413: "the request is too large",
                ],
                failure: { error, _ in .text(failure: error) },
                handler: remoteRead
            ),
            daysRoute, exportRoute,
        ]
    }

    @Sendable private func remoteRead(
        _ request: Request,
        _ context: APIContext
    ) async throws -> Response {
        let body = try await Self.body(of: request, context)
        let read: ReadRequest
        do {
            let memory = context.memory.parserControl.memory
            read = try body.withUnsafeReadableBytes { bytes in
                try ReadRequest(compressed: bytes, maximumProgramSize: Parser.maximumProgramSize) {
                    try Task.checkCancellation()
                    if $0 < 0 { memory.release(-$0) } else { try memory.charge($0) }
                }
            }
        } catch let error as MemoryLimitExceeded {
            throw EvaluationError.outOfMemory(error)
        } catch let error as ReadRequestError {
            throw APIError(.badData, error.description)
        }
        guard let form = read.form else {
            throw APIError(.badData, "no accepted response type is SAMPLES or STREAMED_XOR_CHUNKS")
        }
        let tenants = try context.tenants
        let keepsStarts = FormParameters(urlOf: request, context).first("start_timestamps") == "1"
        return try await whilePresent(request, context) {
            let spool = AnswerSpool(in: spoolDirectories, context.memory)
            let answer = RemoteReadAnswer(form, keepsStarts: keepsStarts, spool: spool) {
                try checkSize($0, tenants)
            }
            var warnings: [String] = []
            for query in read.queries {
                warnings += try await run(query, tenants, answer, context.memory).filter {
                    !warnings.contains($0)
                }
                try answer.endQuery()
            }
            var response = try answer.response(to: context.connection)
            response.addHeaders(forWarnings: warnings)
            return response
        }
    }

    private static func body(of request: Request, _ context: APIContext) async throws -> ByteBuffer
    {
        guard let body = try await context.memory.body(of: request, limit: ReadRequest.maximumSize)
        else {
            throw APIError(
                .badData,
                "the request has more than \(ReadRequest.maximumSize) bytes",
                status: .contentTooLarge
            )
        }
        return body
    }

    /// - Returns: Warnings about data that may be missing from the response.
    private func run(
        _ query: ReadRequest.Query,
        _ tenants: TenantSet,
        _ answer: RemoteReadAnswer,
        _ memory: RequestMemory
    ) async throws -> [String] {
        guard query.end >= query.start else { return [] }
        try checkLength(query.start, query.end, tenants)
        return try await querier.seriesReader.readSeries(
            of: tenants,
            matching: query.matchers,
            in: TimeRange(start: query.start, end: query.end == .max ? .max : query.end + 1),
            newFile: { [spoolDirectories] in try ReadSpool(in: spoolDirectories, memory) },
            answer.add
        )
    }
}
