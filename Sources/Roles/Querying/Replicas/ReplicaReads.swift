internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Synchronization

/// The reason for aborting a read on all ingesters although no ingester has failed.
enum ReadAbort: Error {
    /// An ingester does not support ``ReplicaRead``, so the series have to be fetched with the older calls.
    case unsupported
    /// The query is so large that it has to be divided among several queriers.
    case tooLarge
}

/// Collects the response pieces of the ``ReplicaRead``s for one selector, and decides how long to wait for senders.
///
/// Senders are the ingesters that send their series; the other ingesters send only digests.
final class ReplicaReads: Sendable {
    /// The whole answer of one ingester.
    struct Answer: Sendable {
        var pieces: [ReplicaPiece] = []
        /// The series of all pieces.
        ///
        /// Their samples are counted as each piece arrives, while the piece is still in the processor's cache.
        var series = SeriesPages()
        var hasFlushedLately = false

        mutating func append(_ other: Answer) {
            pieces += other.pieces
            series.append(other.series)
            hasFlushedLately = hasFlushedLately || other.hasFlushedLately
        }
    }

    private struct State {
        /// The error that has aborted the whole read; nil if there is none.
        var failure: (any Error)?
        /// When a sender last sent series or reported progress, as time since the start of the read.
        var heardAt = Duration.zero
        /// The time after which the read stops waiting for senders that the quorum does not need.
        var deadline: Duration?
    }

    /// How long a sender may be silent before the read stops waiting for it, if the quorum does not need that sender.
    ///
    /// Senders get this extra time because sending series is far more work than sending digests.
    private static let longestSilence = Duration.milliseconds(250)

    private let seed: TenantSeed
    private let memory: MemoryAccount
    private let probe: SizeProbe?
    private let elapsed: @Sendable () -> Duration
    private let state = Mutex(State())

    /// - Parameter memory: Is charged for the ingesters' answers until ``release()`` is called.
    init(of tenant: TenantID, memory: MemoryAccount, probe: SizeProbe?, clock: any Clock<Duration>)
    {
        seed = TenantSeed(tenant)
        self.memory = memory.part()
        self.probe = probe
        elapsed = Fetcher.stopwatch(clock)
    }

    func release() { memory.release(memory.current) }

    /// Reads the answer of one ingester, and checks its series.
    func read(_ read: ReplicaRead, from client: any IngesterClient) async throws -> Answer {
        let answer = Mutex(Answer())
        do {
            let end = try await client.read(read) { piece in
                let part = Answer(pieces: [piece], series: try self.take(piece))
                answer.withLock { $0.append(part) }
            }
            guard case .complete(let hasFlushedLately) = end else { throw ReadAbort.unsupported }
            answer.withLock { $0.hasFlushedLately = hasFlushedLately }
            return answer.withLock { $0 }
        } catch let error where error is ReadAbort || error is MemoryLimitExceeded {
            state.withLock { $0.failure = $0.failure ?? error }
            throw error
        }
    }

    /// - Throws: The error that aborted the whole read.
    func check() throws {
        if let failure = state.withLock({ $0.failure }) { throw failure }
    }

    /// Restarts the silence timer; call it before requesting more series.
    func beginRound() { state.withLock { $0.heardAt = elapsed() } }

    /// How much longer to wait for the senders after the other ingesters have answered.
    ///
    /// The wait continues as long as series keep arriving, but not beyond a deadline. If the other ingesters answered a
    /// time `t` after the start of the read, the deadline is `10 * t` plus one second after that start.
    func patience() -> Duration {
        let now = elapsed()
        return state.withLock { state in
            let deadline = state.deadline ?? now * 10 + .seconds(1)
            state.deadline = deadline
            return min(deadline, state.heardAt + Self.longestSilence) - now
        }
    }

    /// - Returns: The series of the piece.
    private func take(_ piece: ReplicaPiece) throws -> SeriesPages {
        try memory.charge(piece.size)
        if case .progress(let done, let total) = piece {
            try probe?.expect(growthBy: Double(total) / Double(max(1, done)))
            state.withLock { $0.heardAt = elapsed() }
        }
        guard case .series(let digests, let series) = piece, !series.isEmpty else {
            return SeriesPages()
        }
        for index in 0..<series.count where !digests.isLocal { try series.check(index, seed: seed) }
        let pages = SeriesPages([series])
        try probe?.add(series: series.count, samples: pages.floatCount + pages.histogramCount)
        state.withLock { $0.heardAt = elapsed() }
        return pages
    }
}

extension ReplicaPiece {
    var digests: SeriesDigests? { if case .series(let digests, _) = self { digests } else { nil } }

    var newest: NewestSamples? { if case .newest(let newest) = self { newest } else { nil } }

    var texts: [String] { if case .texts(let texts) = self { texts } else { [] } }
}
