public import HashRing

/// The storage of the ring's members, with one row for each instance.
///
/// The time of a heartbeat is taken from the store's clock. Every call throws ``StoreError``.
public protocol RingStore: Sendable {
    /// Takes over an instance name: inserts or replaces its row, raises the epoch by one and records a heartbeat.
    ///
    /// An existing row keeps its tokens if `member.tokens` is empty.
    ///
    /// An instance that left the ring earlier may have missed deletion requests: those that were pending when it left,
    /// and all later ones. The missed requests have sequence numbers above the returned ``RingMember/deletionsSeen``.
    /// An instance that returns without tokens always gets this number, because it may miss further requests before it
    /// has joined. The row keeps its `deletionsSeen` until a heartbeat clears it.
    ///
    /// - Returns: The row as it is now, with the epoch that this process has to use from now on.
    func register(_ member: RingMember) async throws -> RingMember

    /// Records a heartbeat, and copies the member's state, tokens, log gap and `deletionsSeen` to its row, if the row
    /// still has the same epoch.
    ///
    /// Tokens are chosen once in an epoch: they change only while the member is ``MemberState/pending``.
    ///
    /// - Throws: ``StoreError/fenced(instance:epoch:)`` if another process has taken over the identity, and
    ///   ``StoreError/missing(_:)`` if the row does not exist.
    func heartbeat(_ member: RingMember) async throws

    /// Removes the member's row if the row has the same epoch as `member`.
    ///
    /// Deletion requests are numbered in ascending order. The store saves the number up to which all requests have been
    /// flushed. If the instance registers again, it is considered to have missed the requests with higher numbers.
    ///
    /// The saved number is the row's ``RingMember/deletionsSeen``, if the row has one. Otherwise it is one less than
    /// the number of the oldest pending request, or the number of the newest request if none is pending.
    func unregister(_ member: RingMember) async throws

    /// The rows of all members, sorted by instance name.
    func members() async throws -> [RingMember]

    /// The rows of the members that may have changed, sorted by instance, and a summary of all other members.
    ///
    /// ``RingChanges`` describes which members are read.
    func changes(_ request: RingChanges.Request) async throws -> RingChanges
}

extension RingStore {
    /// By default all rows are read.
    public func changes(_ request: RingChanges.Request) async throws -> RingChanges {
        RingChanges(of: try await members(), for: request)
    }
}
