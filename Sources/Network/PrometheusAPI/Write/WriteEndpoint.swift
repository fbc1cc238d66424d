internal import AccessControl
package import ClusterInterface
package import Distribution
internal import HTTPTypes
internal import Hummingbird
internal import MetricsModel
internal import NIOCore
internal import RemoteWrite
internal import Scheduling
internal import Telemetry

/// The entry point for writes over HTTP, whatever their format: admission, receiving, decompression and storing.
///
/// A process has only one endpoint, so that all its routes share the limit on the bytes that are being received.
package struct WriteEndpoint: Sendable {
    let distributor: Distributor
    private let router: TenantRouter
    let limits: LimitsTable
    /// Returns the current time in milliseconds since the Unix epoch.
    let now: @Sendable () -> Int64

    /// The maximum buffer capacity in bytes that is reserved in advance for a body that is still arriving.
    private static let usualBodySize = 1 << 20

    package init(
        distributor: Distributor,
        limits: LimitsTable,
        now: @escaping @Sendable () -> Int64
    ) {
        self.distributor = distributor
        self.limits = limits
        router = TenantRouter(distributor: distributor, limits: limits)
        let settings = distributor.settings
        let limit = max(settings.maximumInFlightBytes / 4, settings.maximumRequestSize)
        distributor.ledger.setLimit(limit, for: .incomingWrites)
        self.now = now
    }

    /// Stores what a request contains; ``WriteResponse`` makes the response from the outcome or the error.
    ///
    /// - Parameter mayExpand: Whether a small body can cause a lot of work, as with gzip, or with
    ///   labels that many series share.
    func store(
        _ request: Request,
        _ context: APIContext,
        with reader: some WriteRequestReader,
        mayExpand: Bool = true
    ) async throws -> PushOutcome {
        let tenant = try context.tenant
        let began = ContinuousClock.now
        defer { distributor.countRequest(lasting: .now - began) }
        let limits = limits.limits(for: tenant)
        try distributor.enter(tenant, weight: limits.tenantWeight)
        defer { distributor.leave(tenant) }
        // Received bytes are charged to this claim, so any number of stalled uploads stays within the memory limit.
        let share = distributor.ledger.claim(of: tenant, for: .incomingWrites)
        defer { extendLifetime(share) }
        let body = try await traced("receive") { span in
            let body = try await self.body(of: request, from: tenant, share)
            span?.set("http.request.body.size", body.readableBytes)
            return body
        }
        return try await distributor.inTurn(of: tenant, size: mayExpand ? .max : body.readableBytes)
        {
            () async throws(PushError) in
            if let label = distributor.settings.tenantLabels[tenant], !limits.blockWrites {
                let divided = try body.withUnsafeReadableBytes { bytes throws(PushError) in
                    try router.divide(
                        bytes,
                        by: reader,
                        label: label,
                        from: tenant,
                        allowed: context.caller?.listedTenants,
                        now: now()
                    )
                }
                return try await router.send(divided)
            }
            let write = try tracedSync(.step("decode and check")) { _ throws(PushError) in
                try body.withUnsafeReadableBytes { bytes throws(PushError) in
                    try distributor.prepare(
                        bytes,
                        by: reader,
                        tenant: tenant,
                        now: now(),
                        limits: limits
                    )
                }
            }
            return try await distributor.send(write)
        }
    }

    /// The maximum number of compressed bytes of one request.
    private var maximumBodySize: Int { distributor.settings.maximumRequestSize }

    /// - Throws: ``PushError``, which the metrics have already counted, or an error of the connection.
    private func body(
        of request: Request,
        from tenant: TenantID,
        _ share: MemoryClaim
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
        _ share: MemoryClaim
    ) async throws -> ByteBuffer {
        let size = request.headers[.contentLength].flatMap { Int($0) } ?? 0
        guard size <= maximumBodySize else { throw bodyTooLarge }
        var body = ByteBuffer()
        for try await part in request.body {
            guard body.readableBytes + part.readableBytes <= maximumBodySize else {
                throw bodyTooLarge
            }
            do {
                try share.take(part.readableBytes)
            } catch {
                throw distributor.overloaded("bytes of requests being received", error)
            }
            if body.readableBytes == 0, part.readableBytes == size {
                body = part
                continue
            }
            // Content-Length is untrusted, so reserve at most 1 MiB.
            body.reserveCapacity(min(max(size, 0), Self.usualBodySize))
            body.writeImmutableBuffer(part)
        }
        return body
    }

    private var bodyTooLarge: PushError {
        .tooLarge("the body has more than \(maximumBodySize) bytes (distributor.maxRequestSize)")
    }
}
