internal import Telemetry

/// The attributes of a query's span.
extension TraceSpan {
    func describe(_ subject: QuerySubject) {
        set("engram.query.kind", subject.measured.rawValue)
        set("engram.query.text", subject.text)
        if subject.start != .min { set("engram.query.start_ms", subject.start) }
        if subject.end != .max { set("engram.query.end_ms", subject.end) }
        if subject.step > 0 { set("engram.query.step_ms", subject.step) }
        if !subject.origin.dashboard.isEmpty { set("grafana.dashboard", subject.origin.dashboard) }
        if !subject.origin.panel.isEmpty { set("grafana.panel", subject.origin.panel) }
    }

    func describe(_ query: FinishedQuery) {
        set("engram.query.queued_ms", Int64(query.queued / .milliseconds(1)))
        set("engram.query.cpu_ms", Int64(query.computed / .milliseconds(1)))
        set("engram.samples", query.samples)
    }
}
