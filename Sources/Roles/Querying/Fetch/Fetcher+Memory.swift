internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Synchronization

/// Collects the notes that are returned with an answer, in the order in which they were added and at most one per
/// topic.
final class AnswerNotes: Sendable {
    private let notes = Mutex<[(matter: String, text: String)]>([])
    private let isIncomplete = Atomic(false)

    var all: [String] { notes.withLock { $0.map(\.text) } }

    /// Whether some ingester did not respond, although enough others did to form a quorum.
    var lacksIngester: Bool { isIncomplete.load(ordering: .relaxed) }

    func noteMissingIngester() { isIncomplete.store(true, ordering: .relaxed) }

    func add(_ text: String, about matter: String) {
        notes.withLock { notes in
            if !notes.contains(where: { $0.matter == matter }) { notes.append((matter, text)) }
        }
    }
}

extension Fetcher {
    /// Fetches an answer from ingesters and blocks, and falls back to the ingesters alone if the store does not answer.
    ///
    /// The fallback succeeds only if the ingesters have all samples that the answer needs.
    ///
    /// - Parameter ask: Fetches the answer through the given fetcher.
    func withIngesterFallback<Answer>(
        _ request: SelectRequest,
        _ ask: (Fetcher) async throws -> Answer
    ) async throws -> Answer {
        do {
            return try await ask(self)
        } catch QueryError.storeAway(let cause) {
            guard let deletionCopy else { throw QueryError.storeAway(cause) }
            guard
                let known = deletionCopy.deletions(of: request.tenant, overlapping: request.range)
            else {
                throw QueryError.unavailable("\(cause); deletions were never read before")
            }
            let ingesters = CompleteIngesters(base: directory, request: request, clock: clock)
            let fetcher = Fetcher(
                directory: ingesters,
                blocks: Self.noBlocks,
                senders: senders,
                knownDeletions: known.deletions,
                storedSelectors: storedSelectors,
                retention: retention,
                lists: lists,
                clock: clock,
                onGivenUp: onGivenUp
            )
            do {
                let answer = try await ask(fetcher)
                if !ingesters.isRingOutdated {
                    onWithoutStore()
                    notes?.add(Self.note(cause, age: known.age), about: "store")
                    return answer
                }
            } catch QueryError.unavailable(let text) {
                if !ingesters.isRingOutdated {
                    let time = await ingesters.answerableSince()
                    throw QueryError.unavailable(refusal(cause, request, time, text))
                }
            }
            throw QueryError.unavailable(
                "\(cause); without it no samples can be answered, "
                    + "because ingesters have seen a change of the ring that this querier has missed"
            )
        }
    }

    private static let noBlocks = BlockReader(
        store: NoBlocks(),
        cacheSize: 0,
        workers: SerialWorkers()
    )

    private static let fromMemory = "the answer is from the memory of the ingesters"

    /// Whether a warning says that an answer was given without the store; the warning may come from another querier.
    static func isOutageNote(_ warning: String) -> Bool { warning.contains(fromMemory) }

    /// The note on an answer that was given without the store.
    private static func note(_ cause: String, age: Duration) -> String {
        "\(cause); \(fromMemory), which reaches back far enough; "
            + "deletions are those of \(age.components.seconds) s ago; "
            + "if ingesters have joined the ring since, their samples may be missing"
    }

    private func refusal(
        _ cause: String,
        _ request: SelectRequest,
        _ time: Int64?,
        _ failures: String
    ) -> String {
        let wanted = PartialAnswer.text(request.range.start)
        guard let time, time > request.range.start else {
            return "\(cause); without it, \(failures)"
        }
        guard time <= now() else {
            return
                "\(cause); without it no samples can be answered yet, because ingesters or this querier "
                + "have started, or ingesters have left, a short time ago"
        }
        // Round up to whole seconds, because the message shows only seconds. If the time were rounded down, a query
        // that starts at the time shown would be refused again.
        let first = PartialAnswer.text(time + 999)
        return
            "\(cause); without it only samples from \(first) on can be answered, "
            + "which ingesters have in memory; this query needs samples from \(wanted) on"
    }
}
