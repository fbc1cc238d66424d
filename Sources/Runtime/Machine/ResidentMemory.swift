internal import Glibc

/// Measures the memory that the process really has, so that it can give way before it is killed.
package enum ResidentMemory {
    /// No process fills its memory faster, in bytes a millisecond; it decides when to measure again.
    private static let fastestGrowth = 4 << 20
    private static let pauseMilliseconds = 4...1000
    /// Below this limit, huge pages waste too large a part of the memory.
    private static let hugePagesFrom = 2 << 30

    /// Measures on a thread of its own for the rest of the life of the process, more often near the limit.
    ///
    /// - Parameter report: Called with each size in bytes; never if the system does not tell it.
    package static func watch(
        limit: Int,
        report: @escaping @Sendable (Int) -> Void
    ) throws(SystemThread.Failure) {
        if limit < hugePagesFrom { Allocator.turnOffHugePages() }
        try SystemThread.start {
            while var size = Self.size {
                if size >= limit / 10 * 7 {
                    Allocator.releaseFreedMemory()
                    size = Self.size ?? size
                }
                report(size)
                let pause = (limit / 10 * 8 - size) / fastestGrowth
                let range = pauseMilliseconds
                usleep(UInt32(min(max(pause, range.lowerBound), range.upperBound)) * 1000)
            }
        }
    }

    /// Resident bytes without those of files, which the system can drop.
    private static var size: Int? {
        let pages = (ControlGroup.text(of: "/proc/self/statm") ?? "").split(separator: " ")
        guard pages.count > 2, let resident = Int(pages[1]), let shared = Int(pages[2]) else {
            return nil
        }
        return (resident - shared) * Int(sysconf(Int32(_SC_PAGESIZE)))
    }
}
