internal import Synchronization

/// The counters of a log since it was opened.
package struct LogStatistics: Sendable, Equatable {
    /// Records written.
    package var records = 0
    /// Bytes written, including frames.
    package var bytes = 0
    /// The number of syncs of records, not counting the syncs for starting a new segment.
    package var syncs = 0
    /// The number of failures that stopped the writing thread.
    package var failures = 0
    /// The error of the latest attempt to delete segments; nil if that attempt succeeded.
    package var removalFailure: FileLogError?

    package init() {}
}

/// The statistics, shared by the writing thread and its observers.
final class LogCounters: Sendable {
    private let state = Mutex(LogStatistics())

    var value: LogStatistics { state.withLock { $0 } }

    func update(_ change: (inout LogStatistics) -> Void) { state.withLock { change(&$0) } }
}
