internal import AccessControl
internal import ClusterInterface
internal import Distribution
internal import HTTPTypes
internal import Hummingbird
internal import NIOCore
internal import OTLP
internal import RemoteWrite

/// The metrics of OpenTelemetry, over HTTP and over gRPC.
extension PushAPI {
    var otlpRoutes: [Route] {
        var grpc = Route(
            [.post],
            ["/opentelemetry.proto.collector.metrics.v1.MetricsService/Export"],
            for: .tenant,
            scope: .write,
            "Stores OpenTelemetry metrics sent over gRPC.",
            answers: [
                200:
                    "always, even for errors; `grpc-status` is `UNAVAILABLE` if OTLP over HTTP would return 429 or 503"
            ],
            failure: { error, _ in
                let failure = WriteFailure(error)
                return GRPCResponse.failure(
                    failure,
                    details: OTLPEncoding.protobuf.status(of: failure)
                )
            },
            handler: exportByGRPC
        )
        grpc.isGRPC = true
        let http = Route(
            [.post],
            // The paths of Mimir, of Prometheus and Cortex, of a collector, and of VictoriaMetrics.
            ["/otlp/v1/metrics"] + QueryAPI.paths("otlp/v1/metrics") + [
                "/v1/metrics", "/opentelemetry/v1/metrics",
            ],
            for: .tenant,
            scope: .write,
            "Stores OpenTelemetry metrics sent as protobuf or JSON.",
            answers: [
                200:
                    "everything is stored except what `partial_success` counts, or the request is dropped because another HA replica is elected",
                400: "the body cannot be read, or its HA labels are refused; nothing is stored",
                403: "the tenant may not write",
                413: "the request is too large",
                415: "the content type or encoding is not supported",
                429: "the tenant sends too fast; `Retry-After` says when to try again",
                503: "the data might not be stored; try again after `Retry-After`",
            ],
            failure: { error, request in
                let failure = WriteFailure(error)
                let encoding = (try? OTLPEncoding(request.headers)) ?? .json
                return failure.completing(Response(encoding.status(of: failure), encoding))
            },
            handler: exportByHTTP
        )
        return [http, grpc]
    }

    private static let grpcEncoding = HTTPField.Name("grpc-encoding")

    @Sendable private func exportByHTTP(
        _ request: Request,
        _ context: APIContext
    ) async throws -> Response {
        let encoding = try OTLPEncoding(request.headers)
        let compression = try WriteContent.compression(named: request.headers[.contentEncoding])
        let answer = try await export(request, context, encoding) { BodyReader($0, compression) }
        return Response(answer, encoding)
    }

    @Sendable private func exportByGRPC(
        _ request: Request,
        _ context: APIContext
    ) async throws -> Response {
        let name = Self.grpcEncoding.flatMap { request.headers[$0] }
        // Refuse snappy, because in gRPC that name means a different format than in remote write.
        guard let compression = BodyCompression(name: name ?? ""), compression != .snappy else {
            throw WriteFailure(
                .unsupportedMediaType,
                "unsupported grpc-encoding \"\(name?.prefix(100) ?? "")\", expected gzip, zstd, deflate or identity"
            )
        }
        return GRPCResponse.success(
            try await export(request, context, .protobuf) {
                GRPCMessageReader(format: $0, compression: compression)
            }
        )
    }

    /// - Returns: An `ExportMetricsServiceResponse`.
    private func export(
        _ request: Request,
        _ context: APIContext,
        _ encoding: OTLPEncoding,
        reader: (OTLPFormat) -> some WriteRequestReader
    ) async throws -> [UInt8] {
        let tenant = try context.tenant
        let options = OTLPOptions(endpoint.limits.limits(for: tenant), now: endpoint.now())
        let format = OTLPFormat(encoding: encoding, options: options)
        let outcome = try await endpoint.store(request, context, with: reader(format))
        guard !outcome.isDeduplicated else { return encoding.response() }
        let shared = try await endpoint.distributor.inTurn(of: tenant, size: .max) {
            endpoint.distributor.check(format.counts.senders, of: tenant, at: endpoint.now())
        }
        let messages = [outcome.message ?? outcome.note ?? format.counts.warning, shared]
        return encoding.response(
            rejectedPoints: format.counts.rejectedPoints(refusedSamples: outcome.faultyCount),
            message: messages.compactMap(\.self).joined(separator: "; ")
        )
    }
}

extension OTLPEncoding {
    fileprivate init(_ headers: HTTPFields) throws(WriteFailure) {
        let type = ParameterizedValue(headers[.contentType] ?? "").value
        switch type {
        case "application/x-protobuf", "application/protobuf", "": self = .protobuf
        case "application/json": self = .json
        default:
            throw WriteFailure(
                .unsupportedMediaType,
                "unsupported Content-Type \"\(type.prefix(100))\", expected application/x-protobuf or "
                    + "application/json"
            )
        }
    }

    fileprivate func status(of failure: WriteFailure) -> [UInt8] {
        status(
            code: failure.rpcCode,
            message: failure.text,
            retryAfterSeconds: failure.retryAfterSeconds
        )
    }
}

extension Response {
    fileprivate init(_ message: [UInt8], _ encoding: OTLPEncoding) {
        self.init(
            status: .ok,
            headers: [.contentType: encoding.contentType],
            body: ResponseBody(byteBuffer: ByteBuffer(bytes: message))
        )
    }
}
