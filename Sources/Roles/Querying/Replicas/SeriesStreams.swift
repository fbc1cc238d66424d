internal import ClusterInterface
internal import MetricsModel
internal import PromQL
internal import Synchronization

/// Reads the streams of several ingesters at the same time and merges them while they arrive.
///
/// An ingester that is ahead waits for the others, so only a few pieces of each stream are in memory. If the wait takes
/// too long, the merge continues without the slow ingesters.
final class SeriesStreams: Sendable {
    private struct State {
        var merge: SeriesMerge
        /// The bytes charged to the memory account.
        var charged = 0
        /// Whether merged series are being given to the sorter, which may write a file meanwhile.
        var isForwarding = false
        /// The continuations of the ingesters that wait because they are ahead, by the index of the ingester.
        var waiting: [Int: CheckedContinuation<Void, Never>] = [:]
        /// When the current wait for slow ingesters began, as time since the start of the read; the wait lasts until
        /// the merge makes progress.
        var waitingSince: Duration?
        /// The total duration of the earlier waits for slow ingesters.
        var waited = Duration.zero
        /// Why the query has to fail.
        var failure: (any Error)?

        /// Whether an ingester is so far ahead of the others, or of the sorter, that it should wait.
        func mustWait(_ number: Int) -> Bool {
            failure == nil && (merge.isFull(number) || isForwarding && merge.hasFullPages)
        }

        /// Removes and returns the continuations of the ingesters that no longer have to wait.
        mutating func takeResumed() -> [CheckedContinuation<Void, Never>] {
            let numbers = waiting.keys.filter { !mustWait($0) }
            return numbers.compactMap { waiting.removeValue(forKey: $0) }
        }
    }

    private let state: Mutex<State>
    private let sorter: SeriesSorter?
    private let memory: MemoryAccount
    private let clock: any Clock<Duration>
    /// Returns the time since the start of the read.
    private let elapsed: @Sendable () -> Duration

    /// - Parameters:
    ///   - sorter: Takes the merged series, so that they do not stay in memory; nil to keep them.
    ///   - memory: Accounts for the bytes in memory. Merged series that are kept stay in the account.
    ///   - clock: Measures waits.
    init(
        count: Int,
        seed: TenantSeed,
        sorter: SeriesSorter? = nil,
        memory: MemoryAccount,
        clock: any Clock<Duration>
    ) {
        state = Mutex(State(merge: SeriesMerge(streams: count, seed: seed)))
        self.sorter = sorter
        self.memory = memory
        self.clock = clock
        elapsed = Fetcher.stopwatch(clock)
    }

    /// Reads the whole answer of one ingester.
    func read(_ number: Int, _ client: any IngesterClient, _ request: SelectRequest) async throws {
        defer { change { $0.end(number) } }
        try await client.streamSeries(request) { piece in
            try self.add(piece.keeping(request.shards), from: number)
            try self.passOn(all: false)
            guard self.mustWait(number) else { return }
            await withTaskGroup(of: Void.self) { group in
                group.addTask { await self.passLaggardsInTime() }
                await self.waitForRoom(number)
                group.cancelAll()
            }
            try Task.checkCancellation()
            if let failure = self.state.withLock({ $0.failure }) { throw failure }
        }
    }

    /// Returns the merged series that were not given to a sorter, and the errors by ingester.
    ///
    /// Call it once all streams have ended. The result includes the series of streams that broke off.
    func finish(
        count: Int
    ) throws -> (merged: SeriesPages, damage: [Int: PackedSeriesError]) {
        change { merge in
            for number in 0..<count { merge.end(number) }
        }
        try passOn(all: true)
        return try state.withLock { state in
            if let failure = state.failure { throw failure }
            let merge = state.merge
            let merged = SeriesPages(
                pages: merge.merged,
                floatCount: merge.floatCount,
                histogramCount: merge.histogramCount
            )
            return (merged, merge.damage)
        }
    }

    private func add(_ piece: PackedSeries, from number: Int) throws {
        var refused: PackedSeriesError?
        change { merge in
            do throws(PackedSeriesError) {
                try merge.add(piece, from: number)
            } catch {
                refused = error
            }
        }
        if let refused { throw refused }
        if let failure = state.withLock({ $0.failure }) { throw failure }
    }

    /// Gives merged series to the sorter, unless another stream is doing that already.
    ///
    /// - Parameter all: Whether to include the last series, which do not fill a page.
    private func passOn(all: Bool) throws {
        guard let sorter else { return }
        while true {
            let pages = beginForwarding(all: all)
            guard !pages.isEmpty else { return }
            do {
                for page in pages { try sorter.add(page) }
                endForwarding()
            } catch {
                state.withLock { $0.failure = $0.failure ?? error }
                // Resume the waiting streams, so that they end too.
                endForwarding()
                throw error
            }
        }
    }

    /// Removes and returns the pages that are ready for the sorter.
    ///
    /// The time from this call until ``endForwarding()`` does not count as waiting for slow ingesters.
    private func beginForwarding(all: Bool) -> [PackedSeries] {
        state.withLock { state in
            guard state.failure == nil, !state.isForwarding else { return [] }
            let pages = state.merge.takePages(all: all)
            charge(&state)
            guard !pages.isEmpty else { return [] }
            endWait(&state)
            state.isForwarding = true
            return pages
        }
    }

    private func endForwarding() {
        let resumed = state.withLock { state in
            state.isForwarding = false
            let resumed = state.takeResumed()
            beginWait(&state)
            return resumed
        }
        for continuation in resumed { continuation.resume() }
    }

    private func beginWait(_ state: inout State) {
        guard !state.waiting.isEmpty, state.waitingSince == nil, !state.isForwarding else { return }
        state.waitingSince = elapsed()
    }

    private func endWait(_ state: inout State) {
        guard let since = state.waitingSince else { return }
        state.waited += elapsed() - since
        state.waitingSince = nil
    }

    /// Applies `body` to the merge state, merges as far as possible, and resumes the ingesters that have buffer space
    /// again.
    private func change(_ body: (inout SeriesMerge) -> Void) {
        let resumed = state.withLock { state -> [CheckedContinuation<Void, Never>] in
            let before = state.merge.mergedCount
            body(&state.merge)
            state.merge.advance()
            charge(&state)
            if state.merge.mergedCount > before { endWait(&state) }
            let resumed = state.takeResumed()
            beginWait(&state)
            return resumed
        }
        for continuation in resumed { continuation.resume() }
    }

    private func charge(_ state: inout State) {
        let size = state.merge.size
        guard size > state.charged else {
            memory.release(state.charged - size)
            state.charged = size
            return
        }
        do throws(MemoryLimitExceeded) {
            try memory.charge(size - state.charged)
            state.charged = size
        } catch {
            state.failure = state.failure ?? error
        }
    }

    private func mustWait(_ number: Int) -> Bool { state.withLock { $0.mustWait(number) } }

    /// Waits while ingester `number` is too far ahead of the other ingesters or the sorter, unless the query ends.
    private func waitForRoom(_ number: Int) async {
        await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                let waits = state.withLock { state in
                    // If the task was cancelled before this point, nobody would resume the continuation.
                    guard state.mustWait(number), !Task.isCancelled else { return false }
                    state.waiting[number] = continuation
                    beginWait(&state)
                    return true
                }
                if !waits { continuation.resume() }
            }
        } onCancel: {
            state.withLock { $0.waiting.removeValue(forKey: number) }?.resume()
        }
    }

    /// Lets the merge continue without the slow ingesters whenever the other ingesters have waited too long for them.
    private func passLaggardsInTime() async {
        while !Task.isCancelled {
            let left = state.withLock { waitLeft($0) }
            if let left, left <= .zero { change { $0.passLaggards() } }
            try? await clock.sleep(for: max(left ?? Self.lookInterval, .milliseconds(1)))
        }
    }

    /// How often to check whether an ingester waits.
    private static let lookInterval = Duration.milliseconds(10)

    /// How much longer the ingesters that are ahead may wait for slow ones; nil if no ingester is waiting.
    private func waitLeft(_ state: State) -> Duration? {
        guard let since = state.waitingSince else { return nil }
        let now = elapsed()
        let waited = state.waited + (now - since)
        return Self.allowance(after: now - waited) - waited
    }

    /// The maximum total wait for slow ingesters, given the time that the read has spent without waiting.
    ///
    /// It is `Fetcher.lastWait(after:)` or half of `duration`, whichever is longer.
    static func allowance(after duration: Duration) -> Duration {
        max(Fetcher.lastWait(after: duration), duration / 2)
    }
}
