package import ClusterInterface
package import MetricsModel
package import RemoteWrite
internal import Scheduling
internal import Synchronization

/// Stores the series of one request in the tenants that a label names; see `docs/guides/remote-write.md`.
package final class TenantRouter: Sendable {
    /// A decoded request, split by destination tenant.
    package struct Divided: Sendable {
        fileprivate let request: ReceivedRequest
        fileprivate let sender: TenantID
        /// The parts of the request, each with its destination tenant.
        ///
        /// The number of destination tenants is limited. The series of all tenants beyond that limit are in one part,
        /// whose tenant is nil.
        fileprivate let parts: [(tenant: TenantID?, part: RequestPart)]
        fileprivate let firstBeyondLimit: String
        fileprivate let now: Int64
    }

    /// The reasons for dropping a part, which appear in the list of refused series in place of a ``DiscardReason``.
    package static let reasons = [tooManyTenants, noMemory] + PushError.labelsOfInvalidRequests
    private static let tooManyTenants = "too_many_tenants"
    private static let noMemory = "ingester_memory"
    /// The maximum number of parts of one request that are written at the same time.
    private static let concurrentParts = 64

    private let distributor: Distributor
    private let limits: LimitsTable
    private let tenants = Mutex<[TenantID: LabelTenants]>([:])

    package init(distributor: Distributor, limits: LimitsTable) {
        (self.distributor, self.limits) = (distributor, limits)
    }

    /// - Parameter allowed: The tenants that the sender may write to; nil for all.
    package func divide(
        _ body: UnsafeRawBufferPointer,
        by reader: some WriteRequestReader,
        label: String,
        from sender: TenantID,
        allowed: [TenantID]?,
        now: Int64
    ) throws(PushError) -> Divided {
        let settings = distributor.settings
        let request = try distributor.counted(sender) { () throws(PushError) in
            try distributor.receive(body, by: reader, of: sender, bounds: settings.requestLimits)
        }
        let allowed = allowed.map { Set($0) }
        var owners: [TenantID?] = [sender]
        var beyond: (part: Int, name: String)?
        let parts = request.scratch.series.divide(
            by: label,
            seed: TenantSeed(sender),
            maximumLabels: settings.requestLimits.maximumLabels
        ) { value in
            guard let tenant = try? TenantID(value), tenant != sender,
                allowed?.contains(tenant) != false
            else { return 0 }
            if allowed != nil || admit(tenant, of: sender, at: now) {
                owners.append(tenant)
            } else if let beyond {
                return beyond.part
            } else {
                beyond = (owners.count, value)
                owners.append(nil)
            }
            return owners.count - 1
        }
        return Divided(
            request: request,
            sender: sender,
            parts: zip(owners, parts).map { ($0, $1) },
            firstBeyondLimit: beyond?.name ?? "",
            now: now
        )
    }

    /// Writes all parts, even if one fails.
    ///
    /// - Throws: Only errors after which the sender has to repeat the request.
    package func send(_ divided: Divided) async throws(PushError) -> PushOutcome {
        typealias Answer = (index: Int, result: Result<PushOutcome, PushError>)
        // The limit on the bytes that relabelling may add applies to each part separately, so all parts together could
        // take far more memory than one request. To bound the memory, the parts are prepared one after the other. The
        // next part waits as long as the parts in flight together exceed the maximum size of a request.
        let claim = divided.request.reservation
        let maximumSize = claim.size + distributor.settings.requestLimits.maximumBodySize
        let answers = await withTaskGroup(of: Answer.self) { group in
            var answers: [Answer] = []
            for (index, (tenant, part)) in divided.parts.enumerated() {
                while index - answers.count >= Self.concurrentParts || claim.size > maximumSize,
                    let answer = await group.next()
                {
                    answers.append(answer)
                }
                guard let tenant else {
                    answers.append((index, .success(refuseBeyondLimit(part, of: divided))))
                    continue
                }
                let write = prepare(part, for: tenant, divided)
                group.addTask {
                    let result = await self.send(write, part, of: tenant, at: divided.now)
                    return (index, result)
                }
            }
            for await answer in group { answers.append(answer) }
            return answers
        }
        var outcome = PushOutcome()
        for (index, result) in answers.sorted(by: { $0.index < $1.index }) {
            outcome.add(try result.get(), of: divided.parts[index].tenant ?? divided.sender)
        }
        let refusing = answers.count { (try? $0.result.get())?.message != nil }
        if refusing > 1, let first = outcome.message {
            outcome.message =
                first + "; with those of other tenants, \(outcome.faultyCount) samples are refused"
        }
        return outcome
    }

    private func admit(_ tenant: TenantID, of sender: TenantID, at now: Int64) -> Bool {
        let limit = distributor.settings.maximumLabelTenants
        return tenants.withLock {
            $0[sender, default: LabelTenants()].admit(tenant, limit: limit, at: now)
        }
    }

    private func send(
        _ write: Result<PreparedWrite, PushError>,
        _ part: RequestPart,
        of tenant: TenantID,
        at now: Int64
    ) async -> Result<PushOutcome, PushError> {
        do throws(PushError) {
            return .success(try await distributor.send(try write.get()))
        } catch {
            switch error {
            // The ingesters have no memory left for this part's tenant. Drop the part instead of asking for a retry,
            // because a retry would hold up the sender's other tenants.
            case .unavailable(_, _, let cause, _) where cause.contains(IngesterError.shareOfMemory):
                let fault = "ingesters may have stored those of known series: " + cause
                return .success(refuse(part, of: tenant, as: Self.noMemory, fault, at: now))
            case .overloaded, .unavailable, .electionFailed: return .failure(error)
            case .rateLimited(let refusal):
                return .success(PushOutcome(refusing: part.sampleCount, refusal.cause))
            case .malformed, .tooLarge, .tooManyHAClusters, .invalidHALabel:
                let (reason, fault) = (error.metricLabel, error.description)
                return .success(refuse(part, of: tenant, as: reason, fault, at: now))
            }
        }
    }

    private func prepare(
        _ part: RequestPart,
        for tenant: TenantID,
        _ divided: Divided
    ) -> Result<PreparedWrite, PushError> {
        var own = limits.limits(for: tenant)
        if case let sender = limits.limits(for: divided.sender), sender.acceptHASamples {
            own.acceptHASamples = true
            (own.haClusterLabel, own.haReplicaLabel) = (
                sender.haClusterLabel, sender.haReplicaLabel
            )
        }
        let request = distributor.receive(part, of: divided.request)
        do throws(PushError) {
            return .success(
                try distributor.prepare(request, tenant: tenant, now: divided.now, limits: own)
            )
        } catch {
            distributor.count(error, of: tenant.name, samples: part.sampleCount)
            return .failure(error)
        }
    }

    private func refuseBeyondLimit(_ part: RequestPart, of divided: Divided) -> PushOutcome {
        let fault =
            "\"\(divided.firstBeyondLimit)\" would exceed the limit of "
            + "\(distributor.settings.maximumLabelTenants) tenants (distributor.maxTenantsFromLabel)"
        distributor.refusals.note(
            Self.tooManyTenants,
            of: divided.sender.name,
            samples: part.sampleCount
        ) { fault }
        return refuse(part, of: divided.sender, as: Self.tooManyTenants, fault, at: divided.now)
    }

    private func refuse(
        _ part: RequestPart,
        of tenant: TenantID,
        as reason: String,
        _ fault: String,
        at now: Int64
    ) -> PushOutcome {
        let count = part.sampleCount
        distributor.metrics.countRefused(
            reason,
            of: tenant,
            samples: count,
            exemplars: part.exemplarCount,
            metadata: part.metadataCount
        )
        let entry = DiscardedSeries(
            kind: .sample,
            reason: .rateLimited,
            series: "",
            fault: fault,
            count: count,
            firstTime: now,
            lastTime: now,
            otherLabel: reason
        )
        distributor.discarded.note([entry], of: tenant.name)
        return PushOutcome(refusing: count, fault)
    }
}

extension PushOutcome {
    fileprivate init(refusing count: Int, _ fault: String) {
        self.init()
        refused = [.rateLimited: count]
        message = "dropped \(count) of the samples: \(fault)"
    }

    fileprivate mutating func add(_ other: PushOutcome, of tenant: TenantID) {
        func named(_ text: String) -> String {
            ShortText.prefix(of: "tenant \(tenant): \(text)", bytes: 900)
        }
        samplesWritten += other.samplesWritten
        histogramsWritten += other.histogramsWritten
        exemplarsWritten += other.exemplarsWritten
        metadataWritten += other.metadataWritten
        dropped.samples += other.dropped.samples
        dropped.histograms += other.dropped.histograms
        dropped.exemplars += other.dropped.exemplars
        refused.merge(other.refused, uniquingKeysWith: +)
        exemplarsRefused.merge(other.exemplarsRefused, uniquingKeysWith: +)
        metadataRefused.merge(other.metadataRefused, uniquingKeysWith: +)
        message = message ?? other.message.map(named)
        note = note ?? other.note.map(named)
    }
}
