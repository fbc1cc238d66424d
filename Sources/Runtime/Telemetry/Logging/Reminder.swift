/// Repeats a warning at an interval for as long as its reason lasts.
package struct Reminder {
    private let interval: Duration
    private var next: ContinuousClock.Instant?

    package init(every interval: Duration) { self.interval = interval }

    /// Whether to warn now: at once when the reason begins, and then at the interval.
    package mutating func isDue(while lasts: Bool, at now: ContinuousClock.Instant = .now) -> Bool {
        guard lasts else {
            next = nil
            return false
        }
        if let next, now < next { return false }
        next = now + interval
        return true
    }
}
