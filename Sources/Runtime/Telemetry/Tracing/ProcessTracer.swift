internal import Synchronization
package import Tracing

/// The backend of swift-distributed-tracing: samples traces, and keeps their spans until they are sent.
///
/// Only Engram's own requests, calls and jobs begin a trace; see ``TraceSpan``. If a library, such as the HTTP client,
/// starts a span outside of a trace, that span records nothing.
package final class ProcessTracer: Tracer {
    package let losses = TracingLosses()
    private let sampling: TraceSampling
    private let rates = Mutex(TraceRates())
    private let queue: Mutex<SpanQueue>
    /// The state of the SplitMix64 ID generator.
    ///
    /// IDs are generated in the process, because a system call for each ID would be the main tracing cost of an
    /// unsampled request.
    private let random = Atomic(UInt64.random(in: .min ... .max))

    /// - Parameter queueSize: The maximum total size in bytes of the spans that wait to be sent.
    package init(_ sampling: TraceSampling, queueSize: Int = 8 << 20) {
        self.sampling = sampling
        queue = Mutex(SpanQueue(maximumSize: queueSize))
    }

    /// Makes this the tracer of the process; call it once.
    package func bootstrap() { InstrumentationSystem.bootstrap(self) }

    /// Begins the span of a client's request; nil if the request is not sampled.
    package func request(
        _ name: @autoclosure () -> String,
        of tenant: @autoclosure () -> String,
        headers: TraceHeaders
    ) -> TraceSpan? {
        let caller = CallerTrace(headers)
        let id = caller?.id ?? newTraceID()
        let decision = sampling.followsClients ? caller?.isSampled : nil
        guard decision ?? sampling.includes(id) else { return nil }
        let tenant = tenant()
        let now = DefaultTracerClock.now.nanosecondsSinceEpoch
        let span = FinishedSpan(
            trace: id,
            id: newID(),
            name: name(),
            kind: .server,
            start: now,
            end: now
        )
        return first(span, of: tenant, after: caller, isLimited: true).map {
            TraceSpan($0, of: tenant)
        }
    }

    /// Removes about `size` bytes of spans from the queue.
    package func takeSpans(size: Int) -> [FinishedSpan] { queue.withLock { $0.take(size: size) } }

    /// The number of spans in the queue.
    package var waitingCount: Int { queue.withLock { $0.count } }

    func enqueue(_ span: FinishedSpan, in lane: TraceLane) {
        losses.count(spans: queue.withLock { $0.add(span, to: lane) }, .queueFull)
    }

    // MARK: swift-distributed-tracing

    package func startSpan<Instant: TracerInstant>(
        _ operationName: String,
        context: @autoclosure () -> ServiceContext,
        ofKind kind: SpanKind,
        at instant: @autoclosure () -> Instant,
        function: String,
        file fileID: String,
        line: UInt
    ) -> ProcessSpan {
        let (context, now) = (context(), instant().nanosecondsSinceEpoch)
        let (parent, caller) = (context[SpanPosition.self], context[CallerTrace.self])
        let span = FinishedSpan(
            trace: parent?.trace.id ?? caller?.id ?? newTraceID(),
            id: newID(),
            name: operationName,
            kind: FinishedSpan.Kind(kind),
            start: now,
            end: now
        )
        let recorded =
            if let parent {
                child(span, of: parent)
            } else {
                context[TraceStart.self].flatMap { first(span, at: $0, after: caller) }
            }
        return recorded ?? ProcessSpan(ignoredIn: context)
    }

    package func extract<Carrier, Extract: Extractor>(
        _ carrier: Carrier,
        into context: inout ServiceContext,
        using extractor: Extract
    ) where Extract.Carrier == Carrier {
        var headers = TraceHeaders()
        for name in TraceHeaders.Name.allCases {
            guard let value = extractor.extract(key: name.rawValue, from: carrier) else { continue }
            headers.add(name.rawValue, value)
        }
        context[CallerTrace.self] = CallerTrace(headers)
    }

    package func inject<Carrier, Inject: Injector>(
        _ context: ServiceContext,
        into carrier: inout Carrier,
        using injector: Inject
    ) where Inject.Carrier == Carrier {
        guard let position = context[SpanPosition.self] else { return }
        let trace = position.trace
        let told = CallerTrace(id: trace.id, span: position.id, isSampled: true, state: trace.state)
        for (name, value) in told.headers.fields {
            injector.inject(value, forKey: name.rawValue, into: &carrier)
        }
    }

    /// Has no effect: the sender takes spans from the queue at its own pace.
    package func forceFlush() {}

    // MARK: Spans

    private func child(_ span: FinishedSpan, of parent: SpanPosition) -> ProcessSpan? {
        let count = parent.trace.spanCount.add(1, ordering: .relaxed).newValue
        guard count <= LocalTrace.maximumSpans else {
            losses.count(spans: 1, .traceTooLong)
            return nil
        }
        var span = span
        (span.parent, span.state) = (parent.id, parent.trace.state)
        return ProcessSpan(span, in: parent.trace, isFirst: false)
    }

    private func first(
        _ span: FinishedSpan,
        at start: TraceStart,
        after caller: CallerTrace?
    ) -> ProcessSpan? {
        let isSampled =
            switch start.cause {
            case .call: caller?.isSampled == true
            case .job(isRare: true): sampling.ratio > 0
            case .job(isRare: false): sampling.includes(span.trace)
            }
        guard isSampled else { return nil }
        // Do not rate-limit a call from another process. The calling process has already applied its own rate limit,
        // and a second limit here would drop spans from traces that the caller records.
        return first(span, of: start.tenant, after: caller, isLimited: start.cause != .call)
    }

    private func first(
        _ span: FinishedSpan,
        of tenant: String,
        after caller: CallerTrace?,
        isLimited: Bool
    ) -> ProcessSpan? {
        let lane = TraceLane(tenant: tenant, name: span.name, isOfCaller: caller != nil)
        let (second, limit) = (span.start / 1_000_000_000, sampling.maximumRate)
        if isLimited, !rates.withLock({ $0.admit(lane, second: second, limit: limit) }) {
            losses.countSkippedTrace()
            return nil
        }
        var span = span
        (span.parent, span.state) = (caller?.span, caller?.state ?? "")
        let trace = LocalTrace(self, id: span.trace, state: span.state, lane: lane)
        return ProcessSpan(span, in: trace, isFirst: true)
    }

    private func newTraceID() -> TraceID { TraceID(high: newID(), low: newID()) }

    /// A new ID, which is never 0.
    private func newID() -> UInt64 {
        var bits = random.wrappingAdd(0x9E37_79B9_7F4A_7C15, ordering: .relaxed).newValue
        bits = (bits ^ bits >> 30) &* 0xBF58_476D_1CE4_E5B9
        bits = (bits ^ bits >> 27) &* 0x94D0_49BB_1331_11EB
        return max(1, bits ^ bits >> 31)
    }
}

/// A context value that allows a span to be recorded although it has no parent span in this process.
///
/// It says why the work is traced, and for which tenant.
struct TraceStart: Sendable, ServiceContextKey {
    typealias Value = Self

    enum Cause: Equatable {
        /// An incoming call from another process of the cluster.
        case call
        case job(isRare: Bool)
    }

    let cause: Cause
    let tenant: String
}

extension FinishedSpan.Kind {
    fileprivate init(_ kind: SpanKind) {
        self =
            switch kind {
            case .internal: .inner
            case .server: .server
            case .client: .client
            case .producer: .producer
            case .consumer: .consumer
            }
    }
}
