public import MetricsModel
public import RemoteWrite

/// Remote-write requests from callers without an HTTP server.
extension Distributor {
    /// Stores the series of one request body.
    ///
    /// - Parameters:
    ///   - body: A snappy block with a remote-write request.
    ///   - version: The remote-write version of the message in `body`.
    ///   - now: Wall clock, in milliseconds since the Unix epoch.
    /// - Returns: The counts of written and refused data; written data is on a quorum of ingesters.
    public func push(
        tenant: TenantID,
        body: [UInt8],
        version: WriteVersion = .one,
        now: Int64,
        limits: WriteLimits
    ) async throws(PushError) -> PushOutcome {
        let prepared: Result<PreparedWrite, PushError> = body.withUnsafeBytes { body in
            Result { () throws(PushError) in
                try prepare(body, version: version, tenant: tenant, now: now, limits: limits)
            }
        }
        return try await send(try prepared.get())
    }

    /// Decodes and checks one request body, which is not needed afterwards.
    public func prepare(
        _ body: UnsafeRawBufferPointer,
        version: WriteVersion = .one,
        tenant: TenantID,
        now: Int64,
        limits: WriteLimits
    ) throws(PushError) -> PreparedWrite {
        try prepare(
            body,
            by: RemoteWriteReader(version),
            tenant: tenant,
            now: now,
            limits: limits
        )
    }
}
