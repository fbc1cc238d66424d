/// Whether a database may change its bucket.
package enum BucketRight: Sendable, Equatable {
    /// The reasons why a database may only read the bucket until an operator hands the bucket over to it.
    package enum Reason: String, Sendable {
        case otherDatabase = "this one is a copy, or was restored or moved"
        case behind = "this one is an older copy, or was restored"
        case rival = "a database that has the same origin as this one uses the bucket"
        case handedOver = "an operator has handed the bucket over"
        case damagedMark = "the object that names the owner is damaged"
    }

    case owner
    /// The database has begun a new term (a new run of its server), and waits this many milliseconds to see whether the
    /// server of the previous term is still active.
    case waiting(milliseconds: Int64)
    case copy(Reason)
}

/// The error for an attempt to change the bucket from a database that does not own it.
package struct NotOwner: Error, Equatable, CustomStringConvertible {
    package let right: BucketRight

    package init(_ right: BucketRight) { self.right = right }

    package var description: String {
        switch right {
        case .owner: "this database owns the bucket"
        case .waiting(let milliseconds):
            "after a restart, failover or restore, this database waits \(milliseconds / 1000 + 1) s more for signs "
                + "of another one that uses the bucket; engram blocks take-over ends the wait"
        case .copy(let reason):
            "the bucket belongs to another database, because \(reason.rawValue); "
                + "nothing moves or is removed until "
                + (reason == .rival ? "" : "engram blocks recover or ") + "engram blocks take-over"
        }
    }
}
