internal import AccessControl
internal import HTTPTypes
internal import Hummingbird
internal import MetricsModel
internal import NIOCore
internal import PromQL
internal import Querying
internal import RemoteWrite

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
                "Sends all samples of series to a Prometheus with remote read.",
                parameters: [
                    .init("start_timestamps", "`1` keeps them, in chunks of the encodings 4 and 6")
                ],
                answers: [
                    200: "one message with samples, or a message with chunks for each series",
                    400: "the request cannot be read, or accepts neither form",
                ],
                failure: { error, _ in .text(failure: error) },
                handler: remoteRead
            ),
            daysRoute,
        ]
    }

    @Sendable private func remoteRead(
        _ request: Request,
        _ context: APIContext
    ) async throws -> Response {
        let body = try await Self.body(of: request)
        let read: ReadRequest
        do throws(ReadRequestError) {
            read = try body.withUnsafeReadableBytes { bytes throws(ReadRequestError) in
                try ReadRequest(compressed: bytes, maximumProgramSize: Parser.maximumProgramSize)
            }
        } catch {
            throw APIError(.badData, error.description)
        }
        guard let form = read.form else {
            throw APIError(.badData, "no accepted response type is SAMPLES or STREAMED_XOR_CHUNKS")
        }
        let tenants = try context.tenants
        let keepsStarts = FormParameters(urlOf: request, context).first("start_timestamps") == "1"
        return try await whilePresent(request, context) {
            let answer = RemoteReadAnswer(form, keepsStarts: keepsStarts, in: spoolDirectories) {
                try checkSize($0, tenants)
            }
            for query in read.queries {
                try await run(query, tenants, answer)
                try answer.endQuery()
            }
            return try answer.response(to: context.connection)
        }
    }

    private static func body(of request: Request) async throws -> ByteBuffer {
        do {
            return try await request.body.collect(upTo: ReadRequest.maximumSize)
        } catch is NIOTooManyBytesError {
            throw APIError(
                .badData,
                "the request has more than \(ReadRequest.maximumSize) bytes",
                status: .contentTooLarge
            )
        }
    }

    private func run(
        _ query: ReadRequest.Query,
        _ tenants: TenantSet,
        _ answer: RemoteReadAnswer
    ) async throws {
        guard query.end >= query.start else { return }
        try checkLength(query.start, query.end, tenants)
        try await querier.readSeries(
            of: tenants,
            matching: query.matchers,
            in: TimeRange(start: query.start, end: query.end == .max ? .max : query.end + 1),
            newFile: { [spoolDirectories] in try ReadSpool(in: spoolDirectories) },
            answer.add
        )
    }
}
