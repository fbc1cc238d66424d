internal import HashRing

/// The error thrown when another process is registered under this ingester's name and may still be alive.
package struct NameInUse: Error, CustomStringConvertible {
    let holder: RingMember
    /// Whether the other process is alive and has the same log, so that this process runs on a copy of its disk.
    ///
    /// This process must then stop, because its flush could restore deleted samples.
    let isCopy: Bool

    package var description: String {
        "the name \(holder.instance) (ring.instanceID) belongs to the ingester at \(holder.address); "
            + (isCopy
                ? "this one has a copy of its disk, and needs an empty one"
                : "this one waits until that one has left or sends no more heartbeats")
    }
}
