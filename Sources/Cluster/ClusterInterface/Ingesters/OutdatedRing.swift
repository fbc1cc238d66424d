/// Describes the ring by which a write was routed, if the sender has not been able to read the ring for a while.
///
/// An ingester refuses the write if queries could miss samples that were routed by this ring.
package struct OutdatedRing: Sendable, Equatable {
    /// The milliseconds since the sender read the ring from the store; never negative.
    package var age: Int64
    /// The ingesters that the sender knows to be dead, and therefore does not write to.
    package var deadInstances: [String]

    package init(age: Int64, deadInstances: [String] = []) {
        self.age = age
        self.deadInstances = deadInstances
    }
}
