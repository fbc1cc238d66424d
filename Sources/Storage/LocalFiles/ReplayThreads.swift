internal import ClusterInterface
internal import Machine
internal import Synchronization
internal import WriteAheadLog

/// Threads that process records, so that one thread can read ahead while others rebuild heads.
///
/// All records of a tenant are processed by the same thread, in order.
final class ReplayThreads: Sendable {
    typealias Visit = @Sendable (_ record: LogRecord, _ position: LogPosition) -> Void

    private let workers: [ReplayLane]

    init(count: Int, visit: @escaping Visit) throws(FileLogError) {
        var workers: [ReplayLane] = []
        for _ in 0..<max(1, count) {
            let worker = ReplayLane()
            do throws(FileLogError) {
                try SystemThread.startForLog { worker.run(visit) }
            } catch {
                guard !workers.isEmpty else { throw error }
                // No further thread can be started. Continue with the threads that are already running, because the
                // replay works with any number of threads.
                break
            }
            workers.append(worker)
        }
        self.workers = workers
    }

    /// Passes a record to its tenant's thread.
    ///
    /// Waits if that thread is far behind.
    func submit(_ record: LogRecord, at position: LogPosition) {
        workers[Int(record.tenantHash % UInt(workers.count))].submit(record, at: position)
    }

    /// Waits until all records are processed.
    ///
    /// No record may be submitted afterwards.
    func finish() {
        for worker in workers { worker.close() }
        for worker in workers { worker.waitUntilDone() }
    }
}

/// The queue of one thread.
private final class ReplayLane: Sendable {
    private struct State {
        var records: [(record: LogRecord, position: LogPosition)] = []
        /// The sum of `LogRecord.weight`, a measure of approximate memory use, over the waiting records.
        var weight = 0
        var isClosed = false
        var isReaderAsleep = false
        var isWriterAsleep = false
    }

    private let state = Mutex(State())
    private let hasRecords = Semaphore()
    private let hasRoom = Semaphore()
    private let isDone = Semaphore()

    /// The total weight of the waiting records at which `submit` blocks; `LogRecord.weight` approximates a record's
    /// memory.
    ///
    /// The last accepted record may take the total above the limit.
    ///
    /// The limit corresponds to a few megabytes. A much smaller limit would be slower: with a queue of only 16 records,
    /// waking threads takes 5% of the time.
    private static let maximumWeight = 1 << 18

    func submit(_ record: LogRecord, at position: LogPosition) {
        while true {
            let (isTaken, wakes) = state.withLock { state in
                guard state.weight < Self.maximumWeight else {
                    state.isWriterAsleep = true
                    return (false, false)
                }
                state.records.append((record, position))
                state.weight += record.weight
                defer { state.isReaderAsleep = false }
                return (true, state.isReaderAsleep)
            }
            if wakes { hasRecords.signal() }
            if isTaken { return }
            hasRoom.wait()
        }
    }

    func close() {
        let wakes = state.withLock { state in
            state.isClosed = true
            defer { state.isReaderAsleep = false }
            return state.isReaderAsleep
        }
        if wakes { hasRecords.signal() }
    }

    func waitUntilDone() { isDone.wait() }

    func run(_ visit: ReplayThreads.Visit) {
        while let records = take() {
            for (record, position) in records { visit(record, position) }
        }
        isDone.signal()
    }

    private func take() -> [(record: LogRecord, position: LogPosition)]? {
        while true {
            let (records, isClosed, wakes) = state.withLock { state in
                let records = state.records
                state.records = []
                state.weight = 0
                state.isReaderAsleep = records.isEmpty && !state.isClosed
                defer { state.isWriterAsleep = false }
                return (records, state.isClosed, state.isWriterAsleep)
            }
            if wakes { hasRoom.signal() }
            if !records.isEmpty { return records }
            if isClosed { return nil }
            hasRecords.wait()
        }
    }
}
