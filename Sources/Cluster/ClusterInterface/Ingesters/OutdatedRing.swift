/// Describes the ring by which a write was routed, if the sender has not been able to read the ring for a while.
///
/// An ingester refuses the write if queries could miss samples that were routed by this ring.
package struct OutdatedRing: Sendable, Equatable {
    /// The error with which an ingester refuses a ring that lacks the death or departure of a member.
    ///
    /// Senders recognise the error by its text, so the text must not change.
    package static let refusal = IngesterError.notAcceptingWrites(
        state: "refusing an outdated ring, which lacks the death or departure of an ingester"
    )

    /// The milliseconds since the sender read the ring from the store; never negative.
    package var age: Int64
    /// The ingesters that the sender knows to be dead, and therefore does not write to.
    package var deadInstances: [String]

    package init(age: Int64, deadInstances: [String] = []) {
        self.age = age
        self.deadInstances = deadInstances
    }
}
