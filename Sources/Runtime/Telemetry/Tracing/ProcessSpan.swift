internal import Synchronization
package import Tracing

/// The state shared by all spans that one request or job creates in this process.
final class LocalTrace: Sendable {
    let tracer: ProcessTracer
    let id: TraceID
    /// The `tracestate` of the caller.
    let state: String
    let lane: TraceLane
    /// The number of spans requested in this trace, including the first.
    let spanCount = Atomic(1)

    /// The maximum number of recorded spans per trace in this process; further spans are only counted.
    static let maximumSpans = 1000

    init(_ tracer: ProcessTracer, id: TraceID, state: String, lane: TraceLane) {
        self.tracer = tracer
        self.id = id
        self.state = state
        self.lane = lane
    }
}

/// The position of a span in its trace, stored in its context so that child spans can find their parent.
struct SpanPosition: Sendable, ServiceContextKey {
    typealias Value = Self

    let trace: LocalTrace
    let id: UInt64
}

/// A span created by ``ProcessTracer``, with a name, attributes and an optional error.
package final class ProcessSpan: Tracing.Span {
    private struct State {
        /// The data recorded so far; nil if the span is not recorded, or has ended.
        var span: FinishedSpan?
        var attributes = SpanAttributes()
    }

    package let context: ServiceContext
    private let trace: LocalTrace?
    /// Whether this span is the first one of its trace in this process.
    private let isFirst: Bool
    private let state: Mutex<State>

    /// The maximum size in bytes of a string in a span, such as a query or a statement; a longer string is truncated.
    static let maximumTextSize = 2048
    static let maximumAttributes = 32

    init(_ span: FinishedSpan, in trace: LocalTrace, isFirst: Bool) {
        var context = ServiceContext.topLevel
        context[SpanPosition.self] = SpanPosition(trace: trace, id: span.id)
        self.context = context
        self.trace = trace
        self.isFirst = isFirst
        state = Mutex(State(span: span))
    }

    /// A span that records nothing.
    init(ignoredIn context: ServiceContext) {
        self.context = context
        trace = nil
        isFirst = false
        state = Mutex(State())
    }

    package var isRecording: Bool { state.withLock { $0.span != nil } }

    package var operationName: String {
        get { state.withLock { $0.span?.name ?? "" } }
        set { state.withLock { $0.span?.name = newValue } }
    }

    package var attributes: SpanAttributes {
        get { state.withLock { $0.attributes } }
        set { state.withLock { $0.attributes = newValue } }
    }

    package func setStatus(_ status: SpanStatus) {
        state.withLock { state in
            let error = status.message ?? state.span?.error ?? "failed"
            state.span?.error = status.code == .error ? error : nil
        }
    }

    package func recordError<Instant: TracerInstant>(
        _ error: any Error,
        attributes: SpanAttributes,
        at instant: @autoclosure () -> Instant
    ) {
        self.attributes.merge(attributes)
        setStatus(SpanStatus(code: .error, message: "\(error)"))
    }

    /// Drops the event and counts it as a truncated value, because Engram's spans have no events.
    package func addEvent(_ event: SpanEvent) { trace?.tracer.losses.countCutValues(1) }

    /// Drops the link and counts it as a truncated value.
    package func addLink(_ link: SpanLink) { trace?.tracer.losses.countCutValues(1) }

    package func end<Instant: TracerInstant>(at instant: @autoclosure () -> Instant) {
        let ended = state.withLock { state in
            defer { state = State() }
            return state
        }
        guard let trace, var span = ended.span else { return }
        // Never end before the start, even if the clock was set back.
        span.end = max(span.start, instant().nanosecondsSinceEpoch)
        var cut = 0
        // `SpanAttributes` is not a `Sequence`, so a for loop is not possible.
        // swift-format-ignore: ReplaceForEachWithForLoop
        ended.attributes.forEach { name, attribute in
            guard span.attributes.count < Self.maximumAttributes,
                let value = Self.value(attribute, cut: &cut)
            else {
                cut += 1
                return
            }
            span.attributes.append((name, value))
        }
        span.error = span.error.map { Self.shortened($0, cut: &cut) }
        let dropped = trace.spanCount.load(ordering: .relaxed) - LocalTrace.maximumSpans
        if isFirst, dropped > 0 {
            span.attributes.append(("engram.dropped_spans", .integer(Int64(dropped))))
        }
        span.attributes.sort { $0.name < $1.name }
        if cut > 0 { trace.tracer.losses.countCutValues(cut) }
        trace.tracer.enqueue(span, in: trace.lane)
    }

    /// Converts an attribute, truncating long strings; nil for a list.
    private static func value(_ attribute: SpanAttribute, cut: inout Int) -> FinishedSpan.Value? {
        switch attribute {
        case .string(let text): .text(shortened(text, cut: &cut))
        case .stringConvertible(let value): .text(shortened("\(value)", cut: &cut))
        case .int32(let number): .integer(Int64(number))
        case .int64(let number): .integer(number)
        case .double(let number): .number(number)
        case .bool(let value): .boolean(value)
        default: nil
        }
    }

    private static func shortened(_ text: String, cut: inout Int) -> String {
        guard text.utf8.count > maximumTextSize else { return text }
        cut += 1
        var end = text.utf8.index(text.startIndex, offsetBy: maximumTextSize)
        while UTF8.isContinuation(text.utf8[end]) { end = text.utf8.index(before: end) }
        return String(decoding: text.utf8[..<end], as: UTF8.self) + "…"
    }
}
