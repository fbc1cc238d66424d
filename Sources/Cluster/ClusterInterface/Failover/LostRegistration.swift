/// An ingester's registration on the ring, which the database has lost in a rollback.
package struct LostRegistration: Sendable, Equatable {
    package var instance: String
    /// The last epoch that the instance is known to have had.
    package var epoch: Int64
    /// Whether queries have to wait for this ingester; false if the ring already lists it with the same log.
    package var isAwaited: Bool
    /// A lower bound on the time of the instance's first lost registration, in milliseconds since the Unix epoch.
    ///
    /// It is 0 if no bound is known.
    package var joinedAt: Int64
    /// When this process first saw the instance's last registration, in milliseconds since the Unix epoch.
    ///
    /// The database was rolled back to a point before this time. The store estimates that point from the
    /// ``StoreMark/progress`` of earlier terms, which is roughly a timestamp. The estimate ignores terms whose progress
    /// is later than `seenAt`, because they must have begun after the rollback.
    package var seenAt: Int64

    /// The maximum difference between `joinedAt` or `seenAt` and the database's clock, in milliseconds.
    ///
    /// It includes the one second that passes before a new ingester begins to record its flushes.
    package static let margin: Int64 = 10_000

    package init(instance: String, epoch: Int64, isAwaited: Bool, joinedAt: Int64, seenAt: Int64) {
        self.instance = instance
        self.epoch = epoch
        self.isAwaited = isAwaited
        self.joinedAt = joinedAt
        self.seenAt = seenAt
    }
}

/// The record of registrations in a database that may be rolled back.
///
/// Every call throws ``StoreError``.
package protocol RegistrationHistory: Sendable {
    /// The last epoch of each of the instances; an instance that has never registered is omitted.
    func epochs(of instances: [String]) async throws -> [String: Int64]

    /// The sorted names of the ingesters that queries wait for because the database has lost commits.
    ///
    /// The call changes nothing.
    func awaitedIngesters() async throws -> [String]

    /// Records that the database has lost these registrations, which proves that it has lost commits.
    ///
    /// The stored epoch of each instance is raised to at least ``LostRegistration/epoch``. Ingesters with
    /// ``LostRegistration/isAwaited`` are listed as unchecked, so that queries wait for them.
    func noteLost(_ registrations: [LostRegistration]) async throws
}
