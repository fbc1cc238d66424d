internal import Logging
internal import Querying
internal import Telemetry

/// Logs slow queries with their queue time, CPU time, sample count and memory.
struct SlowQueryLog {
    /// The minimum duration of a query that is logged; zero turns the log off.
    private let threshold: Duration
    private let logger: Logger

    init(_ threshold: Duration, _ logger: Logger) {
        self.threshold = threshold
        self.logger = logger
    }

    @Sendable func note(_ query: FinishedQuery) {
        guard threshold > .zero, query.duration >= threshold else { return }
        let subject = query.subject
        var metadata: Logger.Metadata = [
            "tenant": "\(subject.tenants.text)",
            "kind": "\(subject.kind)",
            "query": "\(subject.text)",
            "duration": "\(query.duration)",
            "queued": "\(query.queued)",
            "cpu": "\(query.computed)",
            "samples": "\(query.samples)",
            "memory": "\(query.memory)",
        ]
        if subject.start != .min, subject.end != .max {
            // Subtract as `Double`, because the client chooses both times and their difference may overflow `Int64`.
            let length = Double(subject.end) - Double(subject.start)
            metadata["range"] = "\(Duration.milliseconds(length))"
        }
        if subject.step > 0 { metadata["step"] = "\(Duration.milliseconds(subject.step))" }
        for (name, value) in subject.origin.fields {
            metadata[name] = "\(value)"
        }
        if let trace = TraceID.current { metadata["trace_id"] = "\(trace)" }
        logger.info("slow query", metadata: metadata)
    }
}
