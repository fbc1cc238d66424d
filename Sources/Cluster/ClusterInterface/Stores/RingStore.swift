public import HashRing

/// The members of the ring: one row for each instance, with heartbeats by the store's clock.
///
/// Every call throws ``StoreError``.
public protocol RingStore: Sendable {
    /// Takes over an identity: inserts or replaces its row, raises the epoch by one and records a heartbeat.
    ///
    /// An existing row keeps its tokens if `member.tokens` is empty. ``RingMember/deletionsSeen`` tells which deletions were
    /// pending when the identity left the ring, or came later, until a heartbeat says that they are settled.
    /// - Returns: The row as it is now, with the epoch that this process has to use from now on.
    func register(_ member: RingMember) async throws -> RingMember

    /// Records a heartbeat, and sets state, tokens, gap and deletions seen, if the row still has the same epoch.
    ///
    /// Tokens are chosen once in an epoch: they change only while the member is ``MemberState/pending``.
    ///
    /// - Throws: ``StoreError/fenced(instance:epoch:)`` if another process has taken over the identity, and
    ///   ``StoreError/missing(_:)`` if the row does not exist.
    func heartbeat(_ member: RingMember) async throws

    /// Removes the row if it still has the same epoch, and records which deletions were flushed until now.
    func unregister(_ member: RingMember) async throws

    /// All rows, by instance.
    func members() async throws -> [RingMember]

    /// The rows of members that are not steady, by instance, and a summary of the other members.
    func changes(_ request: RingChanges.Request) async throws -> RingChanges
}

extension RingStore {
    /// By default all rows are read.
    public func changes(_ request: RingChanges.Request) async throws -> RingChanges {
        RingChanges(of: try await members(), for: request)
    }
}
