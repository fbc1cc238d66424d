/// Why queued work was not run.
package enum SchedulingError: Error, Equatable {
    case cancelled
    /// The tenant's queue is full.
    case tooManyWaiting(limit: Int)
}
