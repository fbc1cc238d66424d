internal import HashRing

/// The error thrown when another process is registered under this ingester's name and may still be alive.
package struct NameInUse: Error, CustomStringConvertible {
    let holder: RingMember
    /// Whether this process runs on a copy of the other process's disk: that process is alive and has the same log ID.
    ///
    /// This process must then stop, because flushing the copied log could restore samples that were deleted since.
    let isCopy: Bool

    package var description: String {
        "the name \(holder.instance) (ring.instanceID) belongs to the ingester at \(holder.address); "
            + (isCopy
                ? "this one has a copy of its disk, and needs an empty one"
                : "this one waits until that one has left or sends no more heartbeats")
    }
}
