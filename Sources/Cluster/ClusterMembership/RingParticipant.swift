package import HashRing

/// The operations that ``MemberLifecycle`` needs from an ingester.
package protocol RingParticipant: Sendable {
    /// The age of the oldest sample that may be in no block, in milliseconds since it was received; nil if not known.
    var unstoredAge: Int64? { get }

    /// Whether some sample may be in no block.
    var hasUnstoredSamples: Bool { get }

    /// Whether writes cannot be made durable, for example because the disk is full.
    var cannotWrite: Bool { get }

    /// Sets which requests are accepted from now on.
    ///
    /// - Parameter phase: The reason, for operators.
    func serve(reads: Bool, writes: Bool, phase: RingMembership.Phase)

    /// Called once, when all processes have had time to learn that the ingester has started.
    func noteKnown()

    /// See ``RingMembership/Effect/setDeletionsSeen(_:)``.
    func setDeletionsSeen(_ number: Int64?)

    /// Rebuilds the memory from the log of the last run.
    ///
    /// - Returns: Whether the whole log was read. If it cannot be read, the ingester never answers queries.
    func replayLog() async -> Bool

    /// Flushes everything that is in memory at the time of the call.
    ///
    /// - Returns: Whether all of this is in blocks.
    func flushAll() async -> Bool

    /// Called if the store refused a call or did not answer.
    ///
    /// - Parameter event: The membership event that corresponds to the error.
    func noteFailure(_ error: any Error, meaning event: RingMembership.Event)
}
