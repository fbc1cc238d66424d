package import ClusterInterface

/// Repeats a warning at an interval for as long as its reason lasts.
package struct Reminder {
    private let interval: Duration
    private let clock: any ProcessClock
    /// The process uptime in milliseconds at which the next warning is due.
    private var next = Int64.min

    package init(every interval: Duration, on clock: any ProcessClock) {
        self.interval = interval
        self.clock = clock
    }

    /// Returns whether to warn now: immediately when `lasts` becomes true, and then once per interval while it stays
    /// true.
    package mutating func isDue(while lasts: Bool) -> Bool {
        if !lasts { next = .min }
        guard lasts, clock.uptime >= next else { return false }
        next = clock.uptime + interval.milliseconds
        return true
    }
}
