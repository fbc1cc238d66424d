/// The steps that an ingester takes after a database rollback has reverted the ring.
///
/// Queries wait for the ingester until it has completed these steps.
///
/// Every call throws ``StoreError``.
package protocol RingRecovery: Sendable {
    /// Finds the ingesters whose registrations the database has lost, and makes queries wait for these ingesters.
    ///
    /// - Parameter term: The current term of the database.
    func listForgottenIngesters(in term: String) async throws

    /// Flushes the samples of blocks whose commit got no response, and returns whether queries can stop waiting for them.
    ///
    /// Other replicas may have omitted these samples from their own blocks. If the database has lost the commit, this
    /// ingester has the only copy.
    ///
    /// - Parameter mayLackCommits: Whether the database may have lost commits. If so, a data loss is recorded for each
    ///   tenant whose flush keeps failing.
    func storeUnconfirmedBlocks(in term: String, mayLackCommits: Bool) async throws -> Bool

    /// Whether all queriers have had time to read a ring that lists this ingester.
    ///
    /// It is also true once the ingester has flushed everything and left the ring, because queries no longer need it.
    func isKnownToQueriers() async throws -> Bool
}
