internal import ClusterInterface
internal import MetricsModel
internal import WriteAheadLog

/// The log of an ingester process: real records and frames on a simulated disk, synced after a short delay.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
final class SimulatedLog: SampleLog, @unchecked Sendable {
    let disk: SimulatedDisk
    let process: SimulatedProcess
    let plantedBug: PlantedBug?
    private(set) var currentSegment: UInt64
    private(set) var failureReason: String?
    private var frame: RecordFrame
    private var sequence: UInt64 = 0
    private var durable: UInt64 = 0
    private var isSyncing = false
    private var waiters: [(sequence: UInt64, continuation: CheckedContinuation<Void, any Error>)] =
        []
    private var answersEarly: Bool { plantedBug == .acknowledgedBeforeSync }

    /// Size of a segment in bytes; small, so that a run has many.
    private static let segmentSize = 6000

    init(_ disk: SimulatedDisk, of process: SimulatedProcess, plantedBug: PlantedBug?) {
        self.disk = disk
        self.process = process
        self.plantedBug = plantedBug
        currentSegment = disk.newestNumber + 1
        frame = RecordFrame(salt: 0)
        frame = begin(currentSegment)
        process.atEnd { [self] in fail("the process is dead") }
    }

    var hasRoom: Bool { true }

    func append(
        _ record: [UInt8],
        definitionsSize: Int,
        encodedFor segment: UInt64
    ) -> LogTicket? {
        guard segment == currentSegment else { return nil }
        sequence += 1
        let ticket = LogTicket(sequence: sequence)
        guard process.isAlive, failureReason == nil else { return ticket }
        guard !disk.isFull else {
            fail("no space left on device")
            return ticket
        }
        frame.append(record, to: &disk.segments[segment, default: Self.none].bytes)
        startSyncing()
        // Each segment repeats the definitions of its series, so the size limit grows by the size of the definitions.
        if disk.segments[segment, default: Self.none].bytes.count > Self.segmentSize
            + definitionsSize
        {
            rotate()
        }
        return ticket
    }

    func waitUntilDurable(_ ticket: LogTicket) async throws {
        guard ticket.sequence > durable, !answersEarly else { return }
        try await withCheckedThrowingContinuation {
            (continuation: CheckedContinuation<Void, any Error>) in
            guard failureReason == nil, process.isAlive, !process.simulator.isStopped else {
                return continuation.resume(throwing: LogFailure(reason: failureReason ?? "stopped"))
            }
            waiters.append((ticket.sequence, continuation))
        }
    }

    @discardableResult
    func rotate() -> LogTicket {
        guard process.isAlive, failureReason == nil else { return LogTicket(sequence: sequence) }
        currentSegment += 1
        frame = begin(currentSegment)
        return LogTicket(sequence: sequence)
    }

    func removeSegments(below segment: UInt64) {
        guard process.isAlive else { return }
        disk.remove(disk.numbers.filter { $0 < min(segment, currentSegment) })
    }

    func trim(_ tenant: TenantID, to trim: TenantTrim) throws {
        guard process.isAlive, !disk.isFull else { throw LogFailure(reason: "cannot write") }
        disk.trims[tenant] = trim
    }

    var earlierTrims: [TenantID: TenantTrim] { disk.trims }

    func restart() throws {
        guard failureReason != nil, process.isAlive else { return }
        guard !disk.isFull else { throw LogFailure(reason: "no space left on device") }
        disk.remove(disk.numbers)
        failureReason = nil
        currentSegment += 1
        durable = sequence
        frame = begin(currentSegment)
    }

    var end: LogPosition {
        LogPosition(
            segment: currentSegment,
            offset: disk.segments[currentSegment]?.bytes.count ?? 0
        )
    }

    func beginCheckpoint(from start: LogPosition) throws -> (any CheckpointWriter)? {
        SimulatedCheckpoint(of: start.segment, on: disk, by: process)
    }

    /// Makes the log fail: it takes no more records.
    func fail(_ reason: String) {
        guard failureReason == nil else { return }
        failureReason = reason
        let waiting = waiters
        waiters = []
        for waiter in waiting { waiter.continuation.resume(throwing: LogFailure(reason: reason)) }
    }

    private static let none = SimulatedDisk.Segment(bytes: [], syncedCount: 0)

    private func begin(_ number: UInt64) -> RecordFrame {
        let salt = process.simulator.chance.seed()
        let header = SegmentHeader(number: number, salt: salt).bytes
        disk.begin(number, header)
        return RecordFrame(salt: salt)
    }

    /// Starts a sync unless one is running; records that arrive during a sync wait for the next sync.
    private func startSyncing() {
        guard !isSyncing, process.isAlive, failureReason == nil else { return }
        isSyncing = true
        let end = sequence
        let counts = disk.segments.mapValues(\.bytes.count)
        let duration =
            process.simulator.chance.milliseconds(answersEarly ? 5000...20_000 : 1...20)
            + process.slowness / 8
        process.simulator.after(duration) { [self] in
            isSyncing = false
            guard process.isAlive, failureReason == nil else { return }
            for (number, count) in counts where disk.segments[number] != nil {
                disk.segments[number]?.syncedCount = count
            }
            durable = end
            let done = waiters.filter { $0.sequence <= end }
            waiters.removeAll { $0.sequence <= end }
            for waiter in done { waiter.continuation.resume() }
            if sequence > durable { startSyncing() }
        }
    }
}

/// A checkpoint that a simulated process is writing.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
private final class SimulatedCheckpoint: CheckpointWriter, @unchecked Sendable {
    private let disk: SimulatedDisk
    private let process: SimulatedProcess
    private var checkpoint: SimulatedDisk.Checkpoint

    init(of segment: UInt64, on disk: SimulatedDisk, by process: SimulatedProcess) {
        self.disk = disk
        self.process = process
        checkpoint = SimulatedDisk.Checkpoint(segment: segment, records: [])
    }

    func append(_ record: [UInt8]) throws {
        guard !disk.isFull else { throw LogFailure(reason: "no space left on device") }
        checkpoint.records.append(record)
    }

    func finish() throws -> Int {
        if process.isAlive { disk.publish(checkpoint) }
        return checkpoint.records.reduce(0) { $0 + $1.count }
    }
}

/// Why a log takes no more records.
struct LogFailure: Error, CustomStringConvertible {
    let reason: String

    var description: String { reason }
}
