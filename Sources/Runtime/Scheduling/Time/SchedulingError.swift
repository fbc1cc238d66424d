/// Why work that waited does not run.
package enum SchedulingError: Error, Equatable {
    case cancelled
    /// The tenant has as much work waiting as it may.
    case tooManyWaiting(limit: Int)
}
