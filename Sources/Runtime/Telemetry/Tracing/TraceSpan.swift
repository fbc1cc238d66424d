internal import Tracing

/// A span that is being recorded by the tracer that was bootstrapped into swift-distributed-tracing.
///
/// Work that is not sampled has no span and no context, so callers get an optional span. For unsampled work, tracing
/// costs only one task-local lookup, and `span?.set(…)` does not compute its arguments.
@usableFromInline
package final class TraceSpan: Sendable {
    private let span: any Tracing.Span

    init(_ span: any Tracing.Span, of tenant: String? = nil) {
        self.span = span
        if let tenant, !tenant.isEmpty { set("engram.tenant", tenant) }
    }

    /// Whether the process has a tracer.
    package static var isEnabled: Bool { !(InstrumentationSystem.instrument is NoOpInstrument) }

    /// Begins a span within the current trace; nil outside of one.
    ///
    /// - Parameter isCall: Whether the span covers a call to another process, which makes it a client span.
    @usableFromInline
    package static func step(_ name: @autoclosure () -> String, isCall: Bool = false) -> TraceSpan?
    {
        guard let context = ServiceContext.current else { return nil }
        return begin(name(), in: context, kind: isCall ? .client : .internal)
    }

    /// Begins the span of a background job.
    ///
    /// The span begins a new trace, unless a traced request is waiting for the job.
    ///
    /// - Parameter isRare: Whether the job is so rare that every run is sampled, unless the sampling ratio is 0.
    package static func job(_ name: String, of tenant: String, isRare: Bool) -> TraceSpan? {
        var context = ServiceContext.current ?? .topLevel
        context[TraceStart.self] = TraceStart(cause: .job(isRare: isRare), tenant: tenant)
        return begin(name, in: context, kind: .internal, of: tenant)
    }

    /// Begins the span of a call from another process of the cluster; nil unless the calling process traces the call.
    package static func call(
        _ name: @autoclosure () -> String,
        of tenant: String,
        headers: TraceHeaders
    ) -> TraceSpan? {
        guard !headers.fields.isEmpty else { return nil }
        var context = ServiceContext.topLevel
        InstrumentationSystem.tracer.extract(headers, into: &context, using: TraceHeaders.Access())
        context[TraceStart.self] = TraceStart(cause: .call, tenant: tenant)
        return begin(name(), in: context, kind: .server, of: tenant)
    }

    private static func begin(
        _ name: String,
        in context: ServiceContext,
        kind: SpanKind,
        of tenant: String? = nil
    ) -> TraceSpan? {
        let span = InstrumentationSystem.tracer.startSpan(name, context: context, ofKind: kind)
        guard span.isRecording else {
            span.end()
            return nil
        }
        return TraceSpan(span, of: tenant)
    }

    /// The headers that make the spans of another process children of this one.
    package var headers: TraceHeaders {
        var headers = TraceHeaders()
        InstrumentationSystem.tracer.inject(context, into: &headers, using: TraceHeaders.Access())
        return headers
    }

    package func set(_ name: String, _ text: String) {
        span.attributes.set(name, value: .string(text))
    }

    package func set(_ name: String, _ number: some BinaryInteger) {
        span.attributes.set(name, value: .int64(Int64(clamping: number)))
    }

    /// Marks the work as failed.
    package func fail(_ reason: String) {
        span.setStatus(SpanStatus(code: .error, message: reason))
    }

    var context: ServiceContext { span.context }

    func end<Value, Failure>(with result: Result<Value, Failure>) {
        switch result {
        case .success: break
        // Cancellation is not a failure: a call to a replica is cancelled when it is no longer needed.
        case .failure(let error) where error is CancellationError:
            span.attributes.set("engram.cancelled", value: .bool(true))
        case .failure(let error): fail("\(error)")
        }
        span.end()
    }
}
