internal import Glibc

/// Measures the resident memory of the process, so that it can shed load before it is killed.
package enum ResidentMemory {
    /// The fastest rate at which memory use is assumed to grow, in bytes per millisecond.
    ///
    /// The pause before the next measurement is computed from this rate.
    private static let fastestGrowth = 4 << 20
    private static let pauseMilliseconds = 4...1000
    /// The smallest memory limit, in bytes, at which the process may use transparent huge pages.
    ///
    /// With a lower limit, huge pages are disabled because they would waste too much memory.
    private static let hugePagesFrom = 2 << 30

    /// Starts a thread that keeps measuring resident memory until the process ends.
    ///
    /// The nearer the memory is to the limit, the more often it is measured.
    ///
    /// - Parameter report: Called with each measured size in bytes. It is never called if the system does not report
    ///   the size.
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

    /// The resident size in bytes, excluding file-backed pages, which the system can drop.
    private static var size: Int? {
        let pages = (ControlGroup.text(of: "/proc/self/statm") ?? "").split(separator: " ")
        guard pages.count > 2, let resident = Int(pages[1]), let shared = Int(pages[2]) else {
            return nil
        }
        return (resident - shared) * Int(sysconf(Int32(_SC_PAGESIZE)))
    }
}
