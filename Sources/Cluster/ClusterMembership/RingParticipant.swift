package import HashRing

/// The operations that ``MemberLifecycle`` needs from an ingester.
package protocol RingParticipant: Sendable {
    /// Milliseconds since the arrival of the oldest sample that may not be in a block yet; nil if that is not known.
    var unstoredAge: Int64? { get }

    /// The tenants whose flushes fail, together with the ``unstoredAge`` of the remaining tenants.
    ///
    /// It is nil if no tenant's flushes fail, or if that age is not known.
    var stalledFlushes: StalledFlushes? { get }

    /// Whether any sample may not be in a block yet.
    var hasUnstoredSamples: Bool { get }

    /// Whether writes cannot be made durable, for example because the disk is full.
    var cannotWrite: Bool { get }

    /// Sets which requests are accepted from now on.
    ///
    /// - Parameter phase: The ingester's lifecycle phase, which is shown to operators as the reason why requests are
    ///   refused.
    func serve(reads: Bool, writes: Bool, phase: RingMembership.Phase)

    /// Called once, when all processes have had time to learn that the ingester has started.
    func noteKnown()

    /// See ``RingMembership/Effect/setDeletionsSeen(_:)``.
    func setDeletionsSeen(_ number: Int64?)

    /// Whether ``restore()`` has left tenants behind, in this run or in an earlier one.
    var hasUnrestoredTenants: Bool { get }

    /// Flushes the samples that missed deletions may cover, and applies these deletions.
    ///
    /// A tenant whose flush fails is left behind, and its reads are refused until a later call succeeds.
    ///
    /// - Returns: Whether every tenant is now restored, except those that the disk lists as left behind.
    func restore() async -> Bool

    /// Rebuilds the memory from the log of the last run.
    ///
    /// - Returns: Whether the whole log was read. If it cannot be read, the ingester never answers queries.
    func replayLog() async -> Bool

    /// Flushes everything that is in memory at the time of the call.
    ///
    /// - Returns: Whether all of those samples are now in blocks.
    func flushAll() async -> Bool

    /// Flushes the tenants that have unflushed samples which arrived at least `age` milliseconds ago.
    func flush(olderThan age: Int64) async

    /// Called if the store refused a call or did not answer.
    ///
    /// - Parameter event: The membership event that corresponds to the error.
    func noteFailure(_ error: any Error, meaning event: RingMembership.Event)
}
