internal import HashRing
package import Ingestion

/// Settings of an ingester that do not belong to its role, whose settings are in `Ingestion`.
package struct IngesterSettings: Sendable {
    /// When records of the write-ahead log reach the disk.
    package enum WALSync: String, Sendable, CaseIterable {
        /// Records are synced before the write is acknowledged; records that wait together share one `fsync`.
        case batch
        /// Every ``IngesterSettings/walSyncInterval``; a power failure loses the samples since.
        case interval
        /// When the kernel decides; a power failure loses more.
        case off
    }

    package var walSync = WALSync.batch
    /// The time between syncs of the log; used only if ``walSync`` is `interval`.
    package var walSyncInterval = Duration.seconds(1)
    /// Bytes of memory for heads; 0 for a part of the available memory, see ``RoleSettings/fitBudgets(to:)``.
    package var maxMemory = 0
    /// The number of tokens that a new ingester takes on the ring.
    package var tokenCount = TokenChoice.defaultCount
    /// How much of what is flushed stays on the local disk.
    package var keeping = FlushKeeper.Settings()

    /// The flushes of tenants are spread over the length of a window divided by this, but at most over 5 min.
    package static let flushesPerBlockDuration: Int64 = 24
}
