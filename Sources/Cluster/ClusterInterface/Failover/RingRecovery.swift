/// The steps that an ingester takes after a database rollback has reverted the ring, before queries stop waiting for it.
///
/// Every call throws ``StoreError``.
package protocol RingRecovery: Sendable {
    /// Makes queries wait for the ingesters that the database of a term has forgotten.
    func listForgottenIngesters(in term: String) async throws

    /// Whether all queriers have read a ring that has this ingester, or do not need its memory any more.
    func isKnownToQueriers() async throws -> Bool
}
