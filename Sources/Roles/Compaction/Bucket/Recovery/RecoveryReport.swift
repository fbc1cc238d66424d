package import ClusterInterface
package import MetricsModel

/// The operator's options for a recovery.
package struct RecoveryOptions: Sendable {
    /// How to treat unknown objects without a description: unfinished uploads, or objects of an earlier version.
    package enum Undescribed: String, Sendable, CaseIterable {
        case leave, enter, discard
    }

    /// How to treat the deletion requests of a database that was lost while it waited to become the bucket's owner.
    package enum Unconfirmed: String, Sendable, CaseIterable {
        case apply, ignore
    }

    /// Selects the objects of other databases that are added to the catalog.
    package enum Source: Sendable, Equatable {
        case none
        /// The objects of a database that no longer exists.
        ///
        /// The objects are added only if two conditions hold. The bucket has objects of exactly one database that no
        /// longer exists, and the catalog already lists all live blocks under this database's own key prefix.
        case predecessor
        case store(String)
    }

    package var isDryRun = false
    package var source = Source.predecessor
    /// Whether the recovery undoes the deletion requests that the database lacks, instead of applying them.
    package var undoesDeletions = false
    /// The operator's choice for unconfirmed requests; without one, a recovery that finds any is refused.
    package var unconfirmed: Unconfirmed?
    /// The names of the unconfirmed requests that are treated in the opposite way to ``unconfirmed``.
    ///
    /// A recovery that is refused because of unconfirmed requests lists their names.
    package var exceptions: [String] = []
    package var undescribed = Undescribed.leave
    /// Tenants to try for undescribed objects whose keys do not contain the tenant's name.
    package var tenants: [TenantID] = []

    package init() {}
}

/// A report of what a recovery has done, or would do.
package struct RecoveryReport: Sendable, Equatable {
    /// The store (key prefix) of another database whose objects this database has adopted.
    package var adoptedStore: String?
    /// The stores (key prefixes) of any further databases that seem to be gone.
    package var otherStores: [String] = []
    /// Deletion requests that the database lacked.
    package var deletionCount = 0
    package var entered = BlockTotal()
    /// The time range of the samples in the recovered blocks.
    package var times: TimeRange?
    /// The number of blocks that lost samples to deletions; in a dry run, the number that might.
    package var rewrittenCount = 0
    /// The number of blocks that were retired from the catalog because recovered blocks replace them.
    package var replacedCount = 0
    /// The number of objects that are not needed, and will be removed after ``MovingSettings/keepingTime``.
    package var releasedCount = 0
    package var undescribedCount = 0
    /// The number of live blocks of the catalog whose objects the bucket lacks.
    package var missingCount = 0
    /// One line for each damaged retention policy record that the operator has chosen to discard.
    package var skippedRetentions: [String] = []
    /// One line for each object that could not be added to the catalog, up to a hundred.
    package var failures: [String] = []
    package var failedCount = 0
    /// The number of failed objects that the database has refused to add to the catalog; these objects may be intact.
    package var refusedCount = 0
    /// The database's right to the bucket afterwards; nil after a dry run, or if the bucket is only read or the claim
    /// failed.
    package var right: BucketRight?

    mutating func add(_ block: BlockRecord) {
        entered.add(block)
        times = times?.union(block.range) ?? block.range
    }

    mutating func fail(_ cause: String) {
        failedCount += 1
        if failures.count < 100 { failures.append(cause) }
    }
}

/// A recovery cannot begin or continue; nothing is lost.
package struct RecoveryRefusal: Error, Equatable, CustomStringConvertible {
    package let description: String
}
