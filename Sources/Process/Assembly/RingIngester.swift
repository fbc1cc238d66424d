internal import ClusterInterface
package import ClusterMembership
package import HashRing
package import Ingestion
internal import LocalFiles
internal import Logging
package import ServiceLifecycle
internal import StorageSchema
package import Telemetry

/// An ingester of a cluster, with its ring membership.
package struct RingIngester: Sendable {
    package let watch: RingWatch
    /// Refuses two kinds of calls: calls meant for another ingester, and reads of a time range whose samples the log
    /// has lost.
    package let gaps: LogGapWatch
    package let control: MemberControl
    /// The services that have to stop after the servers.
    package let services: [any Service]
    /// The services that have to stop before the servers, so that the ingester still serves reads while it flushes and
    /// leaves the ring.
    package let life: [any Service]
    private let node: IngesterNode

    /// Opens the log, and locks the data directory for this process.
    ///
    /// - Parameter member: The ingester's name and location, without tokens.
    package init(
        _ builder: RoleBuilder,
        member: RingMember,
        readiness: Readiness
    ) throws {
        let (settings, logger) = (builder.settings, builder.logger)
        let shards = builder.shards()
        let watch = RingWatch(
            store: builder.store,
            settings: settings.membership,
            shards: shards,
            clock: builder.clock,
            departed: { [store = builder.store] in try await store.departedMembers() },
            client: { _ in UnreachableIngester(reason: "ingesters do not call each other") }
        )
        let node = try builder.ingesterNode {
            guard settings.membership.replicationFactor > 1 else { return nil }
            return FlushShare(ring: watch.ring, instance: member.instance) {
                shards.writers(of: $0, on: $1)
            }
        }
        let name = InstanceFile(
            disk: builder.environment.disk,
            instance: member.instance,
            logID: node.identity.id
        )
        do { try name.check() } catch {
            node.close()
            throw error
        }
        let gaps = Self.gapWatch(of: node, builder)
        node.ingester.compareStamps {
            [skipped = node.skippedStamps, identity = node.identity, weak gaps] in
            if skipped.revealsCopy($0) { gaps?.noteDamage() }
            return identity.state.stamp
        }
        let marker = ReadOnlyMarker(disk: builder.environment.disk)
        control = MemberControl(isReadOnly: marker.isSet) { try marker.set($0) }
        let (memory, recovery) = (
            builder.ringMemory,
            IngesterRingRecovery(builder, control: control, ingester: node.ingester)
        )
        // A missing instance file means that the ingester is new or has left the ring. Discard the saved copy of the
        // ring in that case, because the ingester can join only through the store.
        if !name.isWritten { builder.copies?.save(String?.none, as: .ring) }
        watch.keep(in: builder.copies)
        let report = RingReport(readiness: nil, logger: logger)
        watch.observe { event in
            report.note(event)
            guard case .read(let observed, _) = event else { return }
            node.ingester.setRingShare(observed.share)
            let readers = observed.allReaders
            node.ingester.setSeenRing(
                instances: Array(readers.instances),
                departure: readers.knownSince
            )
            gaps.take(observed)
            memory?.take(observed.members)
        }
        node.ingester.confirmRegistration { [weak gaps, weak watch] in
            if let watch { try await gaps?.confirmRegistration(on: watch) }
        }
        node.ingester.admitWrites { [weak watch] in try Self.checkRing(of: $0, against: watch) }
        readiness.set(RingMemberService.condition, .notReady(reason: "reading the log"))
        let lifecycle = MemberLifecycle(
            Self.membership(of: member, builder),
            of: IngesterMember(
                node: node,
                name: name,
                disk: builder.environment.disk,
                gaps: gaps,
                readiness: readiness,
                clock: builder.clock,
                logger: logger
            ),
            control: control,
            gaps: gaps,
            gate: Self.gate(of: member, builder),
            propagationDelay: settings.membership.propagationDelay,
            storeTimeout: settings.membership.heartbeatTimeout,
            beforeRegistering: { try await memory?.compare() },
            store: builder.store,
            clock: builder.clock
        )
        (self.watch, self.node, self.gaps) = (watch, node, gaps)
        services =
            node.keeping(on: recovery) { gaps.knowsPredecessor }
            + [RingWatchService(watch: watch), builder.lossWatch(hasIngester: true)]
        life =
            builder.maintenance(of: node, readiness) + [
                CopyRepairService(of: node.ingester, on: watch, builder),
                LogStampService(node: node, clock: builder.clock, logger: logger) {
                    gaps.knowsPredecessor
                },
                RingMemberService(
                    lifecycle: lifecycle,
                    control: control,
                    gaps: gaps,
                    node: node,
                    name: name,
                    readiness: readiness,
                    logger: logger
                ),
            ]
    }

    package var ingester: Ingester { node.ingester }

    /// Closes the log; call it when all services have stopped.
    package func close() { node.close() }

    private static func membership(of member: RingMember, _ builder: RoleBuilder) -> RingMembership
    {
        // A new seed for each start: ingesters that join at the same time must not choose the same tokens.
        RingMembership(
            member: member,
            tokenCount: builder.settings.ingester.tokenCount,
            timing: builder.settings.membership.timing,
            tokenSeed: builder.clock.randomBits()
        )
    }

    private static func gate(of member: RingMember, _ builder: RoleBuilder) -> LeaveGate? {
        let (store, settings, logger) = (builder.store, builder.settings.membership, builder.logger)
        return LeaveGate(
            instance: member.instance,
            settings: settings,
            store: store,
            hasClients: {
                try await !store.knownProcesses(heartbeatTimeout: settings.heartbeatTimeout).isEmpty
            },
            clock: builder.clock,
            onEvent: { event in
                switch event {
                case .waiting(let cause):
                    logger.info(
                        "waiting until the ring can spare this ingester",
                        metadata: ["cause": "\(cause)"]
                    )
                case .timedOut(let cause):
                    logger.warning(
                        "leaving although the ring cannot spare this ingester (ring.leaveTimeout)",
                        metadata: ["cause": "\(cause)"]
                    )
                }
            }
        )
    }

    /// Refuses a write whose sender may count a dead or removed ingester towards its quorum.
    ///
    /// Such an ingester may only be cut off from the store, like the sender, and may still acknowledge writes. Queries do
    /// not count it once it is removed from the ring, so they could miss the samples.
    private static func checkRing(
        of batch: WriteBatch,
        against watch: RingWatch?
    ) throws(IngesterError) {
        guard let ring = batch.outdatedRing, let watch, watch.isAhead(of: ring),
            watch.hasLostMember(since: ring)
        else { return }
        throw OutdatedRing.refusal
    }

    private static func gapWatch(of node: IngesterNode, _ builder: RoleBuilder) -> LogGapWatch {
        let report = LogGapReport(file: node.identity, keeper: node.keeper, logger: builder.logger)
        return LogGapWatch(
            instance: builder.settings.instanceID,
            logID: node.identity.id,
            isLogComplete: node.identity.initial.isComplete,
            logStamp: { node.identity.state.stamp },
            settings: builder.settings.membership,
            writeTimeout: builder.settings.writeTimeout,
            limits: builder.limits,
            losses: builder.store,
            clock: builder.clock,
            onEvent: report.note
        )
    }
}
