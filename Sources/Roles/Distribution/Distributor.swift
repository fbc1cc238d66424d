public import ClusterInterface
internal import HashRing
public import MetricsModel
public import RemoteWrite
package import Scheduling
internal import Synchronization

/// Receives series of tenants and stores them on a quorum of ingesters; keeps no data itself.
///
/// `prepare` decodes and checks a request without waiting, and ``send(_:)`` replicates it. A ``WriteRequestReader``
/// decodes; ``WritePreparation``, ``WritePlan`` and ``QuorumWrite`` make the decisions, without I/O.
public final class Distributor: Sendable {
    package let settings: DistributorSettings
    let quorum: Quorum
    let ring: any RingView
    let metrics: DistributionMetrics
    let known: KnownSeries
    let relabeled: RelabelCache
    let background: BackgroundWrites
    /// The state of HA deduplication; nil if HA replicas are not deduplicated.
    let tracker: HATracker?
    /// Returns the executor for a tenant's long work; nil for the process' default executor.
    let executors: @Sendable (TenantID) -> (any TaskExecutor)?
    /// Returns the executor for a tenant's small writes, which stay on the caller's thread while no other tenant is
    /// active.
    let shortWorkExecutors: @Sendable (TenantID) -> (any TaskExecutor)?
    package let ledger: MemoryLedger
    private let pool: WriteScratchPool
    /// Counts the requests in flight.
    private let requests = Mutex(TenantShares())
    /// The names of the ingesters that were unreachable or timed out in a write, since `takeUnreachedIngesters()` was
    /// last called.
    let unreached = Mutex<Set<ByteString>>([])
    /// When a write last failed because ingesters refused this process's ring, in milliseconds since the Unix epoch.
    let ringRefusedAt = Mutex<Int64?>(nil)
    let rates = IngestionRates()
    let discarded: DiscardLog
    let sharedSeries: SharedSeriesWatch
    let refusals = RefusalReports()

    public convenience init(
        settings: DistributorSettings,
        ring: any RingView,
        metrics: DistributionMetrics = DistributionMetrics(),
        tracker: HATracker? = nil,
        executor: (any TaskExecutor)? = nil
    ) {
        self.init(
            settings: settings,
            ring: ring,
            metrics: metrics,
            tracker: tracker,
            executors: { _ in executor }
        )
    }

    /// - Parameter executors: Where long work of a tenant runs, so that it does not hold up other tenants.
    public convenience init(
        settings: DistributorSettings,
        ring: any RingView,
        metrics: DistributionMetrics = DistributionMetrics(),
        tracker: HATracker? = nil,
        executors: @escaping @Sendable (TenantID) -> (any TaskExecutor)?
    ) {
        self.init(
            settings: settings,
            ring: ring,
            metrics: metrics,
            tracker: tracker,
            ledger: MemoryLedger(),
            executors: executors,
            shortWorkExecutors: executors
        )
    }

    package init(
        settings: DistributorSettings,
        ring: any RingView,
        metrics: DistributionMetrics = DistributionMetrics(),
        tracker: HATracker?,
        ledger: MemoryLedger,
        executors: @escaping @Sendable (TenantID) -> (any TaskExecutor)?,
        shortWorkExecutors: @escaping @Sendable (TenantID) -> (any TaskExecutor)?
    ) {
        self.ledger = ledger
        self.shortWorkExecutors = shortWorkExecutors
        self.settings = settings
        self.ring = ring
        self.metrics = metrics
        self.tracker = tracker
        self.executors = executors
        quorum = Quorum(replicationFactor: settings.replicationFactor)
        known = KnownSeries(maximumSeries: settings.maximumKnownSeries)
        relabeled = RelabelCache(maximumSeries: settings.maximumRelabeledSeries)
        background = BackgroundWrites(limit: settings.maximumBackgroundWrites)
        pool = WriteScratchPool(maximumSize: settings.maximumInFlightBytes / 2)
        discarded = DiscardLog(maximumSize: max(1 << 20, settings.maximumInFlightBytes / 16))
        sharedSeries = SharedSeriesWatch(
            maximumSize: settings.maximumInFlightBytes / 16,
            in: ledger
        )
        ledger.setLimit(settings.maximumInFlightBytes, for: .writes)
    }

    /// Sets how many distributors are running, this one included; they share the tenants' rates.
    public func setDistributorCount(_ count: Int) { rates.setDistributorCount(count) }

    /// The series of a tenant whose data this distributor has recently refused, newest first.
    ///
    /// - Parameter reason: The only reason to list; nil for all reasons.
    public func discarded(of tenant: TenantID, reason: DiscardReason?) -> [DiscardedSeries] {
        discarded.series(of: tenant.name, reason: reason)
    }

    /// Counts a new request against the in-flight limit, before anything of it is read; call ``leave(_:)`` when it has
    /// ended.
    ///
    /// - Parameter weight: The tenant's weight, which determines its share of the limit relative to other tenants.
    public func enter(_ tenant: TenantID, weight: Int = 1) throws(PushError) {
        let limit = settings.maximumInFlightRequests
        let (refusal, total) = requests.withLock { requests in
            let refusal = requests.refusal(of: 1, to: tenant, weight: weight, limit: limit)
            if refusal == nil { requests.add(1, to: tenant, weight: weight) }
            return (refusal, requests.total)
        }
        guard let refusal else { return metrics.record(inFlightRequests: total) }
        var what = "requests in flight (distributor.maxInflightRequests)"
        if case .share(let share) = refusal {
            what +=
                ", and this tenant has more than its share of \(share); send less at the same time"
        }
        let error = PushError.overloaded(
            what: what,
            limit: limit,
            retryAfterSeconds: settings.retryAfterSeconds
        )
        count(error, of: "")
        throw error
    }

    /// Ends a request that ``enter(_:weight:)`` has counted.
    public func leave(_ tenant: TenantID) {
        let total = requests.withLock { requests in
            requests.add(-1, to: tenant, weight: 1)
            return requests.total
        }
        metrics.record(inFlightRequests: total)
    }

    /// Updates the in-flight bytes gauge; a request releases its bytes only when its last replica has responded.
    package func recordInFlightBytes() { metrics.record(inFlightBytes: ledger.size(of: .writes)) }

    /// Stores decoded series.
    ///
    /// - Parameter now: Wall clock, in milliseconds since the Unix epoch.
    /// - Returns: The counts of written and refused data. Samples count as written once a quorum of ingesters has them.
    public func push(
        _ series: consuming DecodedSeries,
        tenant: TenantID,
        now: Int64,
        limits: WriteLimits
    ) async throws(PushError) -> PushOutcome {
        try await send(try prepare(series, tenant: tenant, now: now, limits: limits))
    }

    /// Decodes and checks the body of one request; the body is not needed afterwards.
    ///
    /// - Parameter reader: Decodes the protocol that the body was sent in.
    public func prepare(
        _ body: UnsafeRawBufferPointer,
        by reader: some WriteRequestReader,
        tenant: TenantID,
        now: Int64,
        limits: WriteLimits
    ) throws(PushError) -> PreparedWrite {
        try counted(tenant) { () throws(PushError) in
            let request = try receive(
                body,
                by: reader,
                of: tenant,
                bounds: requestLimits(of: tenant, limits)
            )
            return try prepare(request, tenant: tenant, now: now, limits: limits)
        }
    }

    /// Checks decoded series.
    public func prepare(
        _ series: consuming DecodedSeries,
        tenant: TenantID,
        now: Int64,
        limits: WriteLimits
    ) throws(PushError) -> PreparedWrite {
        try prepare(series, tenant: tenant, now: now, limits: limits, admission: .byElection)
    }

    func prepare(
        _ series: consuming DecodedSeries,
        tenant: TenantID,
        now: Int64,
        limits: WriteLimits,
        admission: Admission
    ) throws(PushError) -> PreparedWrite {
        let scratch = WriteScratch(series)
        return try counted(tenant) { () throws(PushError) in
            let reservation = try reserve(scratch.series.capacity, of: tenant)
            let request = ReceivedRequest(DecodedRequest(scratch, from: pool), reservation)
            return try prepare(
                request,
                tenant: tenant,
                now: now,
                limits: limits,
                admission: admission
            )
        }
    }

    /// Waits for the replica writes that are still running after their requests were answered.
    ///
    /// This is part of a graceful shutdown.
    public func waitForBackgroundWrites() async { await background.waitUntilNone() }

    /// Runs a closure that prepares a write, and counts its error in the metrics if it fails.
    func counted<Value>(
        _ tenant: TenantID,
        _ prepare: () throws(PushError) -> Value
    ) throws(PushError) -> Value {
        do throws(PushError) {
            return try prepare()
        } catch {
            count(error, of: tenant.name)
            throw error
        }
    }

    /// Decodes a body.
    ///
    /// The decompressed size is checked and counted against the in-flight limit before any memory is allocated.
    func receive(
        _ body: UnsafeRawBufferPointer,
        by reader: some WriteRequestReader,
        of tenant: TenantID,
        bounds: WriteRequestLimits
    ) throws(PushError) -> ReceivedRequest {
        let size: Int
        do throws(WriteRequestError) {
            size = try reader.decompressedSize(of: body, limits: bounds)
        } catch {
            throw PushError(error)
        }
        let reservation = try reserve(body.count + size, of: tenant)
        recordInFlightBytes()
        let request = DecodedRequest(pool.take(), from: pool)
        do throws(WriteRequestError) {
            try reader.read(body, limits: bounds, into: &request.scratch.series)
        } catch {
            throw PushError(error)
        }
        // Reserve more memory if the decoded request is larger than expected. Labels that were assembled during
        // decoding may be far larger than the body. The tables with one entry per series may also be far larger, if
        // each series takes only a few bytes in the body.
        let tables = request.scratch.series.rows.count * DistributorSettings.bytesPerSeries
        let needed =
            max(tables, request.scratch.series.messageSize) + request.scratch.series.entrySize
        try grow(reservation, by: request.scratch.series.sideSize + max(0, needed - size))
        return ReceivedRequest(request, reservation)
    }

    /// Reads a request of the failover buffer.
    func receive(
        _ kept: CompactSeries,
        of tenant: TenantID
    ) throws(PushError) -> ReceivedRequest {
        let reservation = try reserve(kept.decompressedSize, of: tenant)
        let request = ReceivedRequest(DecodedRequest(pool.take(), from: pool), reservation)
        kept.read(into: &request.scratch.series)
        return request
    }

    /// Copies a part of a request, and charges the copy to the memory claim of the whole request.
    func receive(_ part: RequestPart, of whole: ReceivedRequest) -> ReceivedRequest {
        // Do not check the in-flight limit, because a refusal would make the sender repeat the parts that are already
        // stored. The copies of all parts together are only about as large as the request, which was already admitted.
        let claim = whole.reservation.part()
        claim.add(part.size)
        return ReceivedRequest(
            DecodedRequest(WriteScratch(whole.scratch.series.copy(part)), from: pool),
            claim
        )
    }

    /// Counts bytes against the in-flight limit.
    func reserve(
        _ count: Int,
        of tenant: TenantID
    ) throws(PushError) -> MemoryClaim {
        let claim = ledger.claim(of: tenant, for: .writes)
        try grow(claim, by: count)
        return claim
    }

    /// Counts more bytes of a request against the in-flight limit.
    ///
    /// All bytes of a request must be in one memory claim. The ledger lets a claim exceed the limit only if no other
    /// claim exists, so a request that exceeds the limit and has two claims would be refused on every retry.
    func grow(_ claim: MemoryClaim, by count: Int) throws(PushError) {
        do { try claim.take(count) } catch {
            throw overloaded("bytes of requests in flight", error)
        }
    }

    /// The error for a write that is refused for lack of memory.
    ///
    /// - Parameter what: The name of the limited quantity, for the message.
    package func overloaded(_ what: String, _ shortage: MemoryShortage) -> PushError {
        .overloaded(
            what: (shortage.use == nil ? "bytes of memory (process.memory)" : what) + shortage.note
                + (shortage.refusal == .crowded ? "" : "; send less at the same time"),
            limit: shortage.limit,
            retryAfterSeconds: settings.retryAfterSeconds
        )
    }
}

extension PushError {
    init(_ error: WriteRequestError) {
        self =
            switch error {
            case .malformed(let what): .malformed(what)
            case .tooLarge(let what): .tooLarge(what)
            }
    }
}
