internal import HashRing
package import Ingestion

/// The settings of an ingester process, except for those in `IngestionSettings`.
package struct IngesterSettings: Sendable {
    /// When records of the write-ahead log reach the disk.
    package enum WALSync: String, Sendable, CaseIterable {
        /// Records are synced before the write is acknowledged; records that wait together share one `fsync`.
        case batch
        /// Records are synced every ``IngesterSettings/walSyncInterval``; a power failure loses the samples since the
        /// last sync.
        case interval
        /// The kernel decides when records reach the disk, so a power failure can lose more samples.
        case off
    }

    package var walSync = WALSync.batch
    /// The time between syncs of the log; used only if ``walSync`` is `interval`.
    package var walSyncInterval = Duration.seconds(1)
    /// The memory for heads, in bytes; 0 to use a fraction of the available memory, see
    /// ``RoleSettings/fitBudgets(to:)``.
    package var maxMemory = 0
    /// The number of tokens that a new ingester takes on the ring.
    package var tokenCount = TokenChoice.defaultCount
    /// The limits on the age and the total size of the flushed blocks that are kept on the local disk.
    package var keeping = FlushKeeper.Settings()

    /// The divisor that limits the flush spread to a fraction of the block duration.
    ///
    /// The flush spread is the period over which the flushes of different tenants are distributed. It is the block
    /// duration divided by this number, but at most 5 min.
    package static let flushSpreadDivisor: Int64 = 24
}
