internal import AccessControl
public import ClusterInterface
public import Distribution
internal import HTTPTypes
internal import Hummingbird
internal import MetricsModel
internal import NIOCore
internal import NIOHTTP1
internal import RemoteWrite
internal import Scheduling

/// Remote write over HTTP.
public struct PushAPI: Sendable {
    private let distributor: Distributor
    private let limits: LimitsTable
    /// Most compressed bytes of one request.
    private let maximumBodySize: Int
    private let receiving = SharedAmount(limit: Self.maximumReceivingBytes)
    /// Milliseconds since the Unix epoch.
    private let now: @Sendable () -> Int64

    /// Most compressed bytes of all requests that are being received; further requests are answered 503.
    static let maximumReceivingBytes = 128 << 20
    /// Most bytes of a body for which memory is reserved at once.
    private static let usualBodySize = 1 << 20
    /// The `Retry-After` of these answers.
    private static let retryAfterSeconds = 5

    public init(
        distributor: Distributor,
        limits: LimitsTable,
        maximumBodySize: Int,
        now: @escaping @Sendable () -> Int64
    ) {
        self.distributor = distributor
        self.limits = limits
        self.maximumBodySize = maximumBodySize
        self.now = now
    }

    var routes: [Route] {
        [
            Route(
                [.post],
                // The names of Cortex, old Cortex and Prometheus.
                ["/api/v1/push", "/api/prom/push"] + QueryAPI.paths("write"),
                for: .tenant,
                scope: .write,
                "Stores what Prometheus sends by remote write 1.0 or 2.0.",
                answers: [
                    204: "everything is stored",
                    200:
                        "all samples are stored; the text says which metadata, or exemplars of 1.0, are not",
                    202: "nothing had to be stored, because another HA replica is elected",
                    400: "the text says what was refused and why; the rest is stored",
                    403: "the tenant may not write",
                    413: "the request is too large",
                    415: "the content type or encoding is not supported",
                    429: "the tenant sends too fast; `Retry-After` says when to try again",
                    503: "nothing may be stored; try again after `Retry-After`",
                ],
                failure: Self.response(to:),
                handler: push
            )
        ]
    }

    @Sendable private func push(
        _ request: Request,
        _ context: APIContext
    ) async throws -> Response {
        let tenant = try context.tenant
        let version = try WriteContent.version(request.headers)
        let reader = RemoteWriteReader(version)
        let began = ContinuousClock.now
        defer { distributor.countRequest(lasting: .now - began) }
        do {
            let limits = limits.limits(for: tenant)
            try distributor.enter(tenant, weight: limits.tenantWeight)
            defer { distributor.leave(tenant) }
            let share = ReceivedBytes(receiving, of: tenant, weight: limits.tenantWeight)
            defer { share.giveBack() }
            let body = try await body(of: request, from: tenant, share)
            let outcome = try await distributor.inTurn(of: tenant, size: body.readableBytes) {
                () async throws(PushError) in
                let write = try body.withUnsafeReadableBytes { bytes throws(PushError) in
                    try distributor.prepare(
                        bytes,
                        by: reader,
                        tenant: tenant,
                        now: now(),
                        limits: limits
                    )
                }
                return try await distributor.send(write)
            }
            return Self.response(to: outcome, version)
        } catch {
            // Without the counts, a client of 2.0 would conclude that the server knows only 1.0.
            var response = Self.response(to: error)
            Self.setCounts(of: PushOutcome(), on: &response)
            return response
        }
    }

    /// - Throws: ``PushError``, which is already counted, or an error of the connection.
    private func body(
        of request: Request,
        from tenant: TenantID,
        _ share: ReceivedBytes
    ) async throws -> ByteBuffer {
        do {
            return try await body(of: request, share)
        } catch let error as PushError {
            distributor.count(error, of: tenant.name)
            throw error
        }
    }

    private func body(
        of request: Request,
        _ share: ReceivedBytes
    ) async throws -> ByteBuffer {
        let size = request.headers[.contentLength].flatMap { Int($0) } ?? 0
        guard size <= maximumBodySize else { throw bodyTooLarge }
        var body = ByteBuffer()
        for try await part in request.body {
            guard body.readableBytes + part.readableBytes <= maximumBodySize else {
                throw bodyTooLarge
            }
            if let refusal = share.grow(by: part.readableBytes) {
                throw PushError.overloaded(
                    what: "bytes of requests being received" + refusal.note,
                    limit: receiving.limit,
                    retryAfterSeconds: Self.retryAfterSeconds
                )
            }
            if body.readableBytes == 0, part.readableBytes == size {
                body = part
                continue
            }
            // What a client announces need not come, so only the usual size is believed.
            body.reserveCapacity(min(max(size, 0), Self.usualBodySize))
            body.writeImmutableBuffer(part)
        }
        return body
    }

    private var bodyTooLarge: PushError {
        .tooLarge("the body has more than \(maximumBodySize) bytes (distributor.maxRequestSize)")
    }

    private static func response(to outcome: PushOutcome, _ version: WriteVersion) -> Response {
        var response: Response
        if outcome.isDeduplicated {
            response = .text(Self.deduplicatedText, status: .accepted)
        } else if let message = outcome.message {
            response = .text(message + "\n", status: .badRequest)
        } else if let note = outcome.note {
            // A client of 2.0 compares the counts, and a difference has to come with an error. Nothing else counts
            // metadata, or the exemplars of 1.0.
            let isFailure = version == .two && !outcome.hasAllExemplars
            response = .text(note + "\n", status: isFailure ? .badRequest : .ok)
        } else {
            response = Response(status: .noContent)
        }
        // Prometheus believes the counts in answers to 1.0 too, but reports whatever is missing as failed.
        if version == .two || response.status.kind != .successful {
            setCounts(of: outcome, on: &response)
        }
        return response
    }

    private static let deduplicatedText =
        "not stored: another replica of the HA cluster is elected\n"

    /// Sets the headers that say what was written, or dropped as the tenant's settings want it.
    private static func setCounts(of outcome: PushOutcome, on response: inout Response) {
        let dropped = outcome.dropped
        set(Self.samplesWritten, outcome.samplesWritten + dropped.samples, on: &response)
        set(Self.histogramsWritten, outcome.histogramsWritten + dropped.histograms, on: &response)
        set(Self.exemplarsWritten, outcome.exemplarsWritten + dropped.exemplars, on: &response)
    }

    @Sendable private static func response(to error: any Error) -> Response {
        switch error {
        case let error as PushError:
            var response = Response.text(error.description + "\n", status: status(of: error))
            if let seconds = error.retryAfterSeconds {
                response.headers[.retryAfter] = String(seconds)
            }
            return response
        case let error as WriteContent.Unsupported:
            return .text(error.description + "\n", status: .unsupportedMediaType)
        case let error as AccessRefusal:
            return .text(error.description + "\n", status: error.status)
        case let error as TenantError:
            return .text(
                error.description + "\n",
                status: error == .empty ? .unauthorized : .badRequest
            )
        case let error as HTTPParserError where error != .invalidEOFState:
            // The same request would fail again, so the client must not repeat it.
            return .text(
                "the body cannot be read: \(error.debugDescription)\n",
                status: .badRequest
            )
        default:
            // The connection broke or this process stops; a client that still gets the answer has to try again.
            return .text("the request could not be read: \(error)\n", status: .serviceUnavailable)
        }
    }

    private static func status(of error: PushError) -> HTTPResponse.Status {
        switch error {
        case .malformed, .tooManyHAClusters, .invalidHALabel: .badRequest
        case .tooLarge: .contentTooLarge
        case .rateLimited(let refusal): refusal.isBlocked ? .forbidden : .tooManyRequests
        case .overloaded, .unavailable, .electionFailed: .serviceUnavailable
        }
    }

    private static func set(_ name: HTTPField.Name?, _ count: Int, on response: inout Response) {
        if let name { response.headers[name] = String(count) }
    }

    private static let samplesWritten = HTTPField.Name(
        "X-Prometheus-Remote-Write-Samples-Written"
    )
    private static let histogramsWritten = HTTPField.Name(
        "X-Prometheus-Remote-Write-Histograms-Written"
    )
    private static let exemplarsWritten = HTTPField.Name(
        "X-Prometheus-Remote-Write-Exemplars-Written"
    )
}
