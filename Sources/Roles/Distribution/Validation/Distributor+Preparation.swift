internal import ClusterInterface
internal import MetricsModel
internal import RemoteWrite
internal import Scheduling

/// Checks of a decoded request: HA deduplication, the tenant's rate, relabelling, and each series' labels.
extension Distributor {
    func prepare(
        _ request: ReceivedRequest,
        tenant: TenantID,
        now: Int64,
        limits: WriteLimits,
        admission: Admission = .byElection
    ) throws(PushError) -> PreparedWrite {
        known.sweepIfDue(at: now)
        relabeled.sweepIfDue(at: now)
        var preparation = WritePreparation(
            tenant: tenant,
            limits: limits,
            now: now,
            maximumLabels: settings.requestLimits.maximumLabels
        )
        if case .own = admission { preparation.isFromClient = false }
        var masks = try confirmLabels(of: request.scratch, &preparation)
        if limits.blockWrites {
            let count = request.scratch.series.sampleCount
            throw refused(request.scratch, preparation, .blocked(sampleCount: count))
        }
        let standing = try admit(request, by: admission, to: &preparation)
        guard case .stored = standing else {
            return PreparedWrite(preparation, of: request, standing: standing)
        }
        let scratch = request.scratch
        // A request that passes through the failover buffer never counts against the rate limit. When it arrives, it is
        // deduplicated, and this function returns above. When it is replayed, `admission` is `.replay`.
        if case .byElection = admission { try checkRate(of: scratch, preparation) }
        if masks.isEmpty { preparation.fingerprint(scratch) }
        var budget = RelabelBudget(for: request, settings)
        try preparation.relabel(scratch, cache: relabeled, budget: &budget)
        let (seed, salt) = (preparation.seed, preparation.salt)
        if masks.isEmpty { masks = knownMasks(preparation) }
        try preparation.writeLabels(of: scratch, masks: masks, budget: &budget)
        budget.releaseUnused()
        if let shortage = budget.shortage {
            throw overloaded("bytes of requests in flight", shortage)
        }
        do throws(WireError) {
            try preparation.run(on: scratch, masks: masks) { fingerprint in
                known.mask(of: fingerprint, tenant: seed, salt: salt)
            }
        } catch {
            throw .malformed("in the labels of a series: \(error)")
        }
        return PreparedWrite(preparation, of: request, standing: .stored)
    }

    /// Validates the label bytes that the decoder hashed without parsing them, skipping series that are in
    /// ``KnownSeries``.
    ///
    /// - Returns: For each row, its slot mask from ``KnownSeries``; the rows' fingerprints are then in
    ///   `preparation.columns`. The array is empty if the caller still has to compute the fingerprints and look them
    ///   up.
    private func confirmLabels(
        of scratch: WriteScratch,
        _ preparation: inout WritePreparation
    ) throws(PushError) -> [UInt64] {
        guard scratch.series.hasAssumedLabels else { return [] }
        preparation.columns.fingerprints = scratch.series.receivedFingerprints
        let masks = knownMasks(preparation)
        guard masks.contains(0) else { return masks }
        do throws(WriteRequestError) {
            let unknown = masks.indices.filter { masks[$0] == 0 }
            let limits = requestLimits(of: preparation.tenant, preparation.limits)
            return try scratch.series.confirmLabels(ofRows: unknown, limits: limits) ? [] : masks
        } catch {
            throw PushError(error)
        }
    }

    private func knownMasks(_ preparation: WritePreparation) -> [UInt64] {
        var masks: [UInt64] = []
        known.masks(
            of: preparation.columns.fingerprints,
            tenant: preparation.seed,
            salt: preparation.salt,
            into: &masks
        )
        return masks
    }

    /// The decoder's options for a tenant's request: its size limits, and whether exemplars and labels are parsed.
    func requestLimits(of tenant: TenantID, _ limits: WriteLimits) -> WriteRequestLimits {
        var bounds = settings.requestLimits
        if !limits.keepsExemplars { bounds.maximumExemplars = 0 }
        // The decoder may hash labels without parsing them only if HA deduplication and relabelling are off. Both read
        // or change labels before the series are looked up.
        if limits.highAvailability == nil, limits.relabeling == nil {
            bounds.lookupSeed = TenantSeed(tenant)
        }
        return bounds
    }

    /// Refuses the whole request if it exceeds the tenant's ingestion rate limit.
    private func checkRate(
        of scratch: WriteScratch,
        _ preparation: WritePreparation
    ) throws(PushError) {
        let (tenant, limits) = (preparation.tenant, preparation.limits)
        guard limits.ingestionRate > 0 else { return }
        let count = scratch.series.sampleCount
        let refusal = rates.take(count, of: tenant, now: preparation.time, limits: limits)
        if let refusal { throw refused(scratch, preparation, refusal) }
    }

    /// Records a wholly refused request in the metrics and in the list of refused series, and returns the error.
    private func refused(
        _ scratch: WriteScratch,
        _ preparation: WritePreparation,
        _ refusal: RateLimited
    ) -> PushError {
        let (tenant, count) = (preparation.tenant, refusal.sampleCount)
        metrics.countRefused(
            refusal.label,
            of: tenant,
            samples: count,
            exemplars: scratch.series.exemplarCount,
            metadata: scratch.series.metadataCount
        )
        let example = RefusalTally.Example(
            reason: .rateLimited,
            fault: refusal.description,
            series: "",
            count: count
        )
        var refused = DiscardedSeries(
            example,
            .sample,
            time: preparation.time,
            limits: preparation.limits
        )
        if refusal.isBlocked {
            refused.isBlocked = true
            refused.limit = MetLimit(name: "limits.blockWrites", value: "true")
        }
        discarded.note([refused], of: tenant.name)
        return .rateLimited(refusal)
    }

    /// Finds the HA replica that sent the request, and removes the replica label if that replica is the elected one.
    private func admit(
        _ request: ReceivedRequest,
        by admission: Admission,
        to preparation: inout WritePreparation
    ) throws(PushError) -> HAStanding {
        let limits = preparation.limits
        guard preparation.isFromClient, let labels = limits.highAvailability, let tracker,
            let claim = try request.scratch.claim(
                by: labels,
                tenant: preparation.tenant,
                now: preparation.time,
                maximumLabels: preparation.maximumLabels
            )
        else { return .stored }
        switch admission {
        case .replay(let time): preparation.supersededTime = time
        case .byElection, .own:
            let now = preparation.time
            switch tracker.decide(claim, at: now, maximumClusters: labels.maximumClusters) {
            case .accept(let time): preparation.supersededTime = time
            case .tooManyClusters(let limit):
                throw .tooManyHAClusters(
                    cluster: ShortText.prefix(of: claim.cluster.cluster, bytes: 100),
                    limit: limit
                )
            case .settle:
                return .unsettled(
                    UnsettledWrite(claim: claim, request: request, now: now, limits: limits)
                )
            case .deduplicate:
                keep(request, of: claim, at: now, limits: limits, by: tracker)
                return .deduplicated(claim.cluster)
            }
        }
        preparation.claim = claim
        preparation.droppedLabel = labels.replica
        request.scratch.series.removeLabel(named: labels.replica)
        return .stored
    }

    /// Puts a request from a non-elected HA replica into the failover buffer, if a failover may need its samples.
    private func keep(
        _ request: ReceivedRequest,
        of claim: HAClaim,
        at now: Int64,
        limits: WriteLimits,
        by tracker: HATracker
    ) {
        guard let newestSample = claim.newestSample,
            let room = tracker.roomForDecoded(upTo: newestSample, of: claim.cluster)
        else { return }
        let (dropped, size) = tracker.keep(
            FailoverBuffer.Request(
                replica: claim.replica,
                series: BufferedSeries(request.decoded, room: room),
                newestSample: newestSample,
                receivedAt: now,
                limits: limits
            ),
            of: claim.cluster
        )
        metrics.count(haRequestsDropped: dropped)
        metrics.record(haKeptBytes: size)
    }
}
