import ClusterSimulation
import Testing

/// Proves that the simulation finds bugs.
@Suite(.timeLimit(.minutes(30))) struct PlantedBugTests {
    /// A bug, the faults that expose it, and the seeds to try; one seed must find it, ideally the first.
    struct Case: Sendable, CustomTestStringConvertible {
        var bug: PlantedBug
        var faults = FaultKinds.all
        var seeds: ClosedRange<UInt64> = 1...40

        var testDescription: String { bug.rawValue }
    }

    static let cases = [
        Case(bug: .quorumOfOne, faults: [.crashes, .partitions]),
        Case(
            bug: .flushMarkedBeforeStored,
            faults: [.loss, .outages, .zoneLoss],
            // The bug shows only if all replicas lose the same window, which is rare. Seed 78 is the first to find it.
            seeds: 78...180
        ),
        Case(bug: .forgottenTooEarly, faults: [.crashes]),
        Case(bug: .tombstoneIgnored, faults: []),
        Case(bug: .acknowledgedBeforeSync, faults: [.crashes]),
        Case(bug: .tooManyMissingTolerated, faults: [.crashes]),
        Case(bug: .readsBeforeReplay, faults: [.crashes]),
        Case(bug: .formerShardsForgotten, faults: [.shards], seeds: 64...140),
        Case(bug: .flushedSamplesForgotten, faults: [.outages]),
        Case(bug: .calleeNotChecked, faults: [.addresses]),
        Case(bug: .newDiskVouches, faults: [.lostDisks]),
        Case(bug: .lossNotSaid, faults: [.lostDisks]),
        Case(bug: .flushedBlocksNotKept, faults: [.goingBack]),
        Case(bug: .lateSamplesUnreported, faults: []),
        Case(bug: .digestsIgnoreSamples, faults: [.crashes, .partitions]),
        Case(bug: .flushUnreported, faults: []),
        Case(bug: .seriesCountedByReplica, faults: []),
        Case(bug: .lostPartReplaced, faults: [.loss, .crashes]),
        Case(bug: .newcomersUnreported, faults: [.scaling]),
        Case(bug: .leavingWithoutWait),
        Case(bug: .failoverBufferLost, faults: []),
        Case(bug: .retentionDelayIgnored, faults: []),
        Case(bug: .refusedValueKept, faults: [.secondValues, .crashes]),
        Case(bug: .storeCopiesNotKept, faults: [.mistakes]),
        Case(bug: .settingsNotShared, faults: [.mistakes]),
        Case(bug: .snapshotVouches, faults: [.mistakes]),
        Case(bug: .nameNotOnDisk, faults: [.mistakes]),
        Case(bug: .nameTakenAtOnce, faults: [.mistakes]),
        Case(bug: .uploadNotVerified, faults: [.delay]),
        Case(bug: .objectsNotKept, faults: [.goingBack]),
        Case(bug: .missingRowsTrusted, faults: []),
        Case(bug: .copiesOwnBucket, faults: []),
        Case(bug: .deletionsNotDescribed, faults: []),
        Case(bug: .oldRecordsTrusted, faults: [.delay], seeds: 7...60),
        Case(bug: .alertQueueShared),
        Case(bug: .tenantLabelMissing),
        Case(bug: .receiptsLost),
        Case(bug: .sendersIgnored),
        Case(bug: .alertsNeedDatabase, seeds: 27...60),
        Case(bug: .ruleLeasesIgnored),
    ]

    @Test func `there is a case for every bug that can be planted`() {
        #expect(Set(Self.cases.map(\.bug)) == Set(PlantedBug.allCases))
    }

    @Test(arguments: cases)
    func `the checks find a planted bug`(planted: Case) {
        var settings = SimulationSettings()
        settings.faults = planted.faults
        settings.hasOnlyRules = planted.bug.isOfRules
        settings.hasBucket = planted.bug.isOfBucket
        settings.hasRollouts = planted.bug == .leavingWithoutWait
        for seed in planted.seeds {
            settings.plantedBug = planted.bug
            guard !settings.run(seed: seed).allSatisfy(\.isGood) else { continue }
            // Without the bug the same seed must pass.
            settings.plantedBug = nil
            for sound in settings.run(seed: seed) { #expect(sound.isGood, "\(sound.text)") }
            return
        }
        Issue.record("\(planted.bug) was not found within the seeds \(planted.seeds)")
    }
}
