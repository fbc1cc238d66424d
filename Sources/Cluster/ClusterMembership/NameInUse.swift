internal import HashRing

/// An ingester with another log has the name of this one, and may be alive.
package struct NameInUse: Error, CustomStringConvertible {
    let holder: RingMember

    package var description: String {
        "the name \(holder.instance) (ring.instanceID) belongs to an ingester with another log at \(holder.address); "
            + "this one waits until that one has left or sends no more heartbeats"
    }
}
