internal import CoreMetrics
internal import Synchronization

/// Counts dropped spans, skipped traces and truncated values, for metrics and for the log.
package final class TracingLosses: Sendable {
    /// Why spans were dropped; the raw value is used as the `reason` label and as a log field name.
    package enum Reason: String, Sendable, CaseIterable {
        case queueFull = "queue_full"
        case traceTooLong = "trace_too_long"
        /// The receiver was unavailable, or has refused the spans.
        case notDelivered = "not_delivered"
    }

    private let dropped: [Reason: Counter]
    private let skipped = Counter(
        label: "engram_tracing_traces_skipped_total",
        help: "Sampled requests and jobs that got no trace because of tracing.maxRate."
    )
    private let cut = Counter(
        label: "engram_tracing_values_cut_total",
        help: "Values of spans that were shortened or left out."
    )
    private let unreported = Mutex<[String: Int]>([:])

    init() {
        dropped = Reason.allCases.reduce(into: [:]) { counters, reason in
            counters[reason] = Counter(
                label: "engram_tracing_spans_dropped_total",
                help: "Spans that did not reach the receiver of traces, by reason.",
                dimensions: [("reason", reason.rawValue)]
            )
        }
    }

    package func count(spans: Int, _ reason: Reason) {
        guard spans > 0 else { return }
        dropped[reason]?.increment(by: spans)
        unreported.withLock { $0[reason.rawValue, default: 0] += spans }
    }

    func countSkippedTrace() {
        skipped.increment()
        unreported.withLock { $0["traces_above_max_rate", default: 0] += 1 }
    }

    func countCutValues(_ count: Int) { cut.increment(by: count) }

    /// Returns the numbers of dropped spans and skipped traces since the last call, each with its log field name.
    package func takeUnreported() -> [(name: String, count: Int)] {
        unreported.withLock { counts in
            defer { counts = [:] }
            return counts.map { ($0.key, $0.value) }
        }
    }
}
