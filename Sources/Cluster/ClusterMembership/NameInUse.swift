internal import HashRing

/// Another process has the name of this ingester, and may be alive.
package struct NameInUse: Error, CustomStringConvertible {
    let holder: RingMember
    /// Whether it is alive with the same log; a copy has to end, because its flush could bring back deleted samples.
    let isCopy: Bool

    package var description: String {
        "the name \(holder.instance) (ring.instanceID) belongs to the ingester at \(holder.address); "
            + (isCopy
                ? "this one has a copy of its disk, and needs an empty one"
                : "this one waits until that one has left or sends no more heartbeats")
    }
}
