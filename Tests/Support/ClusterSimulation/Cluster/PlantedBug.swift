/// A bug that is built into a simulation on purpose, to prove that the checks find it.
package enum PlantedBug: String, Sendable, CaseIterable {
    /// Distributors acknowledge a write that one ingester has, while queries rely on two.
    case quorumOfOne
    /// Ingesters treat a block as stored before the database has committed it.
    case flushMarkedBeforeStored
    /// Dead ingesters are removed from the ring before the others have stored their samples.
    case forgottenTooEarly
    /// Queries ignore deletions.
    case tombstoneIgnored
    /// The log reports a record as durable while it is only in memory.
    case acknowledgedBeforeSync
    /// Queries succeed although two ingesters have not answered.
    case tooManyMissingTolerated
    /// A restarted ingester answers queries before it has read its log.
    case readsBeforeReplay
    /// Queries ask only the ingesters of the current tenant shard, and none of a former one.
    case formerShardsForgotten
    /// While the database is away, ingesters claim to have all samples in memory, even flushed ones.
    case flushedSamplesForgotten
    /// An ingester accepts calls that are meant for the previous owner of its address.
    case calleeNotChecked
    /// An ingester with an empty disk answers queries for the time before it lost its data.
    case newDiskVouches
    /// Query results have no warning about recorded data losses.
    case lossNotSaid
    /// Ingesters do not store again the blocks that the database has lost.
    case flushedBlocksNotKept
    /// Ingesters report only the newest change of a tenant's samples, so the results cache misses late samples.
    case lateSamplesUnreported
    /// The digest of a series is the same whatever samples a replica has.
    case digestsIgnoreSamples
    /// Ingesters do not say that they have flushed, so queriers use an older catalog.
    case flushUnreported
    /// A series counts once for each of its replicas.
    case seriesCountedByReplica
    /// If another querier does not deliver a part of a query, an earlier result takes its place.
    case lostPartReplaced
    /// When queriers read the changes of the ring, newly joined ingesters are left out.
    case newcomersUnreported
    /// Ingesters leave without waiting until the ring can spare them.
    case leavingWithoutWait
    /// Distributors keep nothing of the HA replica that is not elected.
    case failoverBufferLost
    /// A shorter retention removes samples at once, so that it cannot be taken back.
    case retentionDelayIgnored
    /// Ingesters confirm that they have withdrawn a refused value, but keep that value.
    case refusedValueKept
    /// Processes do not save copies of the database's state on disk, so after a restart they need the database.
    case storeCopiesNotKept
    /// Ingesters do not publish their settings in the ring, so a process with differing settings goes unnoticed.
    case settingsNotShared
    /// The stamp that shows a log's progress stays at zero, so an old snapshot of a disk looks up to date.
    case snapshotVouches
    /// A disk does not remember the name of its ingester.
    case nameNotOnDisk
    /// A new ingester does not notice that a running ingester already has its name.
    case nameTakenAtOnce
    /// A block is moved to the bucket without reading the uploaded object back to verify it.
    case uploadNotVerified
    /// Sweeps delete an object as soon as the catalog no longer refers to it.
    case objectsNotKept
    /// Sweeps treat an object as released because the catalog has no row for it.
    case missingRowsTrusted
    /// A copy of the database acts as if it were the original.
    case copiesOwnBucket
    /// The bucket does not learn of deletion requests.
    case deletionsNotDescribed
    /// Readers do not ask the catalog again if a block has moved since they read its row.
    case oldRecordsTrusted
    /// All tenants have one queue for the Alertmanager.
    case alertQueueShared
    /// Alerts have no label with their tenant.
    case tenantLabelMissing
    /// The receipts for alerts that webhooks have accepted are not stored.
    case receiptsLost
    /// Rules do not know the time of the newest sample that their tenant has sent.
    case sendersIgnored
    /// No alerts are sent while the database is away.
    case alertsNeedDatabase
    /// Every querier evaluates all rule groups.
    case ruleLeasesIgnored

    /// Whether only a run with a bucket can find it.
    package var isOfBucket: Bool {
        [
            .uploadNotVerified, .objectsNotKept, .missingRowsTrusted, .copiesOwnBucket,
            .deletionsNotDescribed, .oldRecordsTrusted,
        ].contains(
            self
        )
    }

    /// Whether ``SimulatedRules`` has to find it, instead of ``SimulatedCluster``.
    package var isOfRules: Bool {
        switch self {
        case .alertQueueShared, .tenantLabelMissing, .receiptsLost, .sendersIgnored,
            .alertsNeedDatabase, .ruleLeasesIgnored:
            true
        default: false
        }
    }
}
