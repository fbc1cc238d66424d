internal import BackgroundWork
internal import CoreMetrics
package import Logging
internal import Machine
internal import OutgoingHTTP
internal import ServiceLifecycle
internal import Synchronization
package import Telemetry

/// Sends the spans of a tracer in batches, and logs what is lost.
///
/// No other work waits for the trace receiver, except that the shutdown of the process waits for it briefly.
package final class SpanSender: Service {
    private struct State {
        /// The spans that have left the queue and are not delivered yet.
        var batch: [FinishedSpan] = []
        var attempts = 0
        /// The earliest time for the next request, from the receiver's `Retry-After`.
        var notBefore: ContinuousClock.Instant?
        /// Why the last request has failed; nil if it did not fail.
        var failure: String?
    }

    private let tracer: ProcessTracer
    private let transport: SpanTransport
    private let interval: Duration
    private let logger: Logger
    private let state = Mutex(State())
    private let sent = Counter(
        label: "engram_tracing_spans_sent_total",
        help: "Spans that the receiver of traces has taken."
    )

    /// The approximate size in bytes of the spans in one request.
    private static let batchSize = 512 << 10
    /// The number of checks of the span queue after which a request is sent.
    ///
    /// A request is sent sooner if the queue reaches ``enoughSpans`` spans. Waiting avoids the overhead of a request
    /// for just a few spans.
    private static let patience = 5
    private static let enoughSpans = 512
    private static let maximumAttempts = 5
    /// The maximum time for sending the remaining spans when the process stops.
    private static let lastWait = Duration.seconds(1)
    /// The minimum time between two log messages about dropped spans.
    private static let quietTime = Duration.seconds(60)

    /// Returns nil if tracing is off.
    ///
    /// - Parameters:
    ///   - process: The default resource attributes, which the settings can override.
    ///   - interval: How often the span queue is checked.
    package init?(
        _ settings: TracingSettings,
        tracer: ProcessTracer,
        process: [NamedText],
        interval: Duration = .seconds(1),
        logger: Logger
    ) {
        guard let endpoint = settings.endpoint else { return nil }
        var given = settings.attributes
        if !settings.serviceName.isEmpty {
            given.append(NamedText("service.name", settings.serviceName))
        }
        var resource: [NamedText] = []
        for item in process + given {
            resource.removeAll { $0.name == item.name }
            resource.append(item)
        }
        transport = SpanTransport(endpoint: endpoint, settings: settings, resource: resource)
        self.tracer = tracer
        self.interval = interval
        var logger = logger
        logger[metadataKey: "receiver"] = "\(endpoint.origin)"
        self.logger = logger
    }

    package func run() async {
        let settings = transport.settings
        logger.info(
            "sending traces",
            metadata: [
                "format": "\(settings.format)", "sample_ratio": "\(settings.sampling.ratio)",
            ]
        )
        let (ticks, tick) = AsyncStream<Void>.makeStream(bufferingPolicy: .bufferingNewest(1))
        let (ended, end) = AsyncStream<Void>.makeStream()
        // Use a detached task, so that shutdown need not wait for it. Cancelling it would not interrupt a DNS lookup or
        // a connection attempt.
        let sending = Task.detached {
            await self.transport.withClient { client in
                for await _ in ticks { await self.sendAll(with: client) }
                end.finish()
            }
        }
        var (waited, quietUntil) = (0, ContinuousClock.now)
        await PeriodicJob(every: self.interval, on: SystemClock()).run {
            waited += 1
            if waited == Self.patience || self.tracer.waitingCount >= Self.enoughSpans {
                waited = 0
                tick.yield()
            }
            if .now >= quietUntil, self.reportLosses() { quietUntil = .now + Self.quietTime }
        }
        tick.yield()
        tick.finish()
        await withTaskGroup(of: Void.self) { group in
            group.addTask { for await _ in ended {} }
            group.addTask { try? await Task.sleep(for: Self.lastWait) }
            await group.next()
            group.cancelAll()
        }
        tracer.losses.count(spans: takeBatch().count + tracer.waitingCount, .notDelivered)
        reportLosses()
        sending.cancel()
    }

    /// Sends until the queue is empty or a request fails.
    private func sendAll(with client: OutgoingRequests.Client) async {
        while !Task.isCancelled, state.withLock({ $0.notBefore ?? .now }) <= .now {
            let batch = state.withLock { state in
                if state.batch.isEmpty { state.batch = tracer.takeSpans(size: Self.batchSize) }
                state.attempts = state.batch.isEmpty ? 0 : state.attempts + 1
                return state.batch
            }
            guard !batch.isEmpty else { return }
            // Decide now whether this batch is the last one. Spans that end during the request then wait for the next
            // round of sending, which keeps the number of requests low.
            let isLast = tracer.waitingCount == 0
            do {
                noteDelivery(rejected: try await transport.send(batch, with: client))
            } catch {
                return note(error)
            }
            if isLast { return }
        }
    }

    private func noteDelivery(rejected: Int) {
        sent.increment(by: takeBatch().count - rejected)
        tracer.losses.count(spans: rejected, .notDelivered)
        state.withLock { $0.failure = rejected > 0 ? "the receiver rejected some spans" : nil }
    }

    private func note(_ error: any Error) {
        let attempts = state.withLock { state in
            state.failure = "\(error)"
            if let refusal = error as? SpanTransport.Refusal, refusal.isTemporary {
                state.notBefore = refusal.retryAfter.map { .now + $0 }
            }
            return state.attempts
        }
        let isTemporary =
            (error as? SpanTransport.Refusal)?.isTemporary ?? !(error is SpanTransport.WebPage)
        guard !isTemporary || attempts >= Self.maximumAttempts else { return }
        tracer.losses.count(spans: takeBatch().count, .notDelivered)
    }

    private func takeBatch() -> [FinishedSpan] {
        state.withLock { state in
            defer { (state.batch, state.attempts) = ([], 0) }
            return state.batch
        }
    }

    /// - Returns: Whether there was something to log.
    @discardableResult
    private func reportLosses() -> Bool {
        let losses = tracer.losses.takeUnreported()
        guard !losses.isEmpty else { return false }
        var metadata: Logger.Metadata = [:]
        for (name, count) in losses { metadata[name] = "\(count)" }
        if let failure = state.withLock({ $0.failure }) { metadata["error"] = "\(failure)" }
        logger.warning("spans dropped", metadata: metadata)
        return true
    }
}
