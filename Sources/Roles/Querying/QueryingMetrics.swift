internal import CoreMetrics
internal import Synchronization
internal import Telemetry

/// The metrics of a querier.
final class QueryingMetrics: Sendable {
    /// The kinds of requests; raw values are the label `kind`.
    enum Kind: String, CaseIterable {
        case instant
        case range
        case series
        case labels
        case exemplars
        case metadata
        case cardinality
        case services
        case remoteRead = "remote_read"
        /// A part of a query that another querier has divided.
        case part
    }

    /// The outcome of a part that was sent to another querier.
    enum PartOutcome {
        case delivered
        case takenBack
    }

    private struct PerKind {
        let succeeded: Counter
        let failed: Counter
        let duration: Timer

        init(_ kind: Kind) {
            let label = "engram_querier_queries_total"
            let help = "Requests to the query API, by kind and status."
            succeeded = Counter(
                label: label,
                help: help,
                dimensions: [("kind", kind.rawValue), ("status", "success")]
            )
            failed = Counter(
                label: label,
                help: help,
                dimensions: [("kind", kind.rawValue), ("status", "error")]
            )
            duration = Timer(
                label: "engram_querier_query_duration_seconds",
                help: "Duration of requests to the query API.",
                dimensions: [("kind", kind.rawValue)]
            )
        }
    }

    private let kinds: [Kind: PerKind]
    private let ingestersGivenUp = Counter(
        label: "engram_querier_ingesters_given_up_total",
        help: "Slow ingesters that a query did not wait for because other replicas had answered."
    )
    private let fetchedAgain = Counter(
        label: "engram_querier_series_fetched_by_digest_total",
        help:
            "Series that were fetched in a second call, because a replica had something else than was sent."
    )
    private let partsDelivered = QueryingMetrics.parts("delivered")
    private let partsTakenBack = QueryingMetrics.parts("taken_back")
    private let withoutStore = Counter(
        label: "engram_querier_answers_without_store_total",
        help: "Selectors answered from ingesters alone because the store was unavailable."
    )
    let waiting = Meter(
        label: "engram_querier_waiting_queries",
        help: "Queries that wait until fewer others run."
    )
    let running = Meter(label: "engram_querier_running_queries", help: "Queries that run now.")

    init() {
        kinds = Kind.allCases.reduce(into: [:]) { $0[$1] = PerKind($1) }
    }

    /// Counts ingesters that a query did not wait for, because they were slow and not needed.
    func count(ingestersGivenUp count: Int) { ingestersGivenUp.increment(by: count) }

    func count(seriesFetchedAgain count: Int) { fetchedAgain.increment(by: count) }

    func count(part: PartOutcome) {
        (part == .delivered ? partsDelivered : partsTakenBack).increment()
    }

    private static func parts(_ outcome: String) -> Counter {
        Counter(
            label: "engram_querier_shared_parts_total",
            help:
                "Parts of large queries that went to other queriers, by whether they delivered them.",
            dimensions: [("outcome", outcome)]
        )
    }

    /// Counts an answer that ingesters gave alone because the store did not answer.
    func countAnswerWithoutStore() { withoutStore.increment() }

    func measure<Value>(_ kind: Kind, _ body: () async throws -> Value) async throws -> Value {
        let began = ContinuousClock.now
        defer {
            let (seconds, attoseconds) = (ContinuousClock.now - began).components
            kinds[kind]?.duration.recordNanoseconds(
                seconds * 1_000_000_000 + attoseconds / 1_000_000_000
            )
        }
        do {
            let value = try await body()
            kinds[kind]?.succeeded.increment()
            return value
        } catch {
            kinds[kind]?.failed.increment()
            throw error
        }
    }
}
