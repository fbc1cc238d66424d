public import ClusterInterface
internal import HeadStorage
internal import MetricsModel
internal import Synchronization
internal import WriteAheadLog

/// The part of a log that a checkpoint covers.
public struct RestoredLog: Sendable, Equatable {
    /// The checkpoint includes all log records before this position.
    public let start: LogPosition
    /// The checkpoint includes no log record from this position on.
    ///
    /// A record between ``start`` and this position may be included for some series and not for others.
    public let end: LogPosition
}

/// Adds the records of a checkpoint to heads.
struct CheckpointRestore {
    private let heads: HeadTable
    private let trims: [TenantID: TenantTrim]
    private var start: LogPosition?
    private var end = LogPosition(segment: 0, offset: 0)
    private(set) var newestCut: UInt64 = 0
    private var tenant: TenantHead?
    /// Whether the current tenant's records are skipped, because the tenant's log was trimmed after the tenant was
    /// copied into the checkpoint.
    ///
    /// Such a tenant is rebuilt from the log alone.
    private var isSkipping = false
    private var isComplete = false

    var hasBegun: Bool { start != nil }

    init(heads: HeadTable, trims: [TenantID: TenantTrim]) {
        self.heads = heads
        self.trims = trims
    }

    mutating func add(_ bytes: UnsafeRawBufferPointer) throws {
        switch try CheckpointRecord(decoding: bytes) {
        case .begin(let start, let newestCut):
            self.start = start
            self.newestCut = newestCut
            end = start
        case .tenant(let copy):
            isSkipping = try isTrimmed(copy)
            tenant = isSkipping ? nil : try heads.restore(copy)
            end = max(end, copy.position)
        case .labels where isSkipping, .series where isSkipping: break
        case .labels(let copy):
            guard let tenant else { throw IncompleteCheckpoint() }
            try tenant.state.withLock { try $0.head.restoreLabels(copy) }
        case .series(let position, let copy):
            guard let tenant else { throw IncompleteCheckpoint() }
            try tenant.state.withLock { try $0.restoreSeries(copy, at: position) }
            end = max(end, position)
        case .interrupted:
            if let tenant { heads.remove(tenant) }
            tenant = nil
        case .end: isComplete = true
        }
    }

    /// Whether the tenant's log was trimmed after `copy` was made, so that the copy is out of date.
    ///
    /// ``TenantTrim`` explains trimming.
    ///
    /// - Throws: An error if the copy is out of date and the tenant cannot be rebuilt from the log either. That is the
    ///   case if the replay, which begins at the checkpoint's start, would skip samples that the tenant still needs.
    private func isTrimmed(_ copy: CopiedTenant) throws -> Bool {
        guard let trim = trims[copy.tenant], copy.position.segment < trim.rest else { return false }
        guard let start, start.segment < trim.samples else {
            throw OutdatedCheckpoint(tenant: copy.tenant)
        }
        return true
    }

    func finish() throws -> RestoredLog {
        guard isComplete, let start else { throw IncompleteCheckpoint() }
        return RestoredLog(start: start, end: end)
    }
}

/// The error for a checkpoint whose end was lost, for example in a power failure.
private struct IncompleteCheckpoint: Error, CustomStringConvertible {
    var description: String { "the checkpoint is not complete" }
}

private struct OutdatedCheckpoint: Error, CustomStringConvertible {
    let tenant: TenantID

    var description: String { "it was written while series of tenant \"\(tenant)\" were deleted" }
}

extension HeadTable {
    fileprivate func restore(_ copy: CopiedTenant) throws -> TenantHead? {
        guard let head = replayedHead(of: copy.tenant) else { return nil }
        try head.state.withLock { state in
            try state.head.restore(copy.outline)
            state.pendingCuts = state.head.pendingCuts.map(\.id)
            state.restored = RestoredSeries(start: copy.position)
        }
        for record in copy.records {
            try head.restore(LogRecord(decoding: record), segment: copy.oldestSegment)
        }
        return head
    }
}

extension TenantHead.State {
    fileprivate mutating func restoreSeries(
        _ copy: UnsafeRawBufferPointer,
        at position: LogPosition
    ) throws(StoredBytesError) {
        let segment = restored.start.segment
        var defined: [(UInt32, SeriesReference)] = []
        let newest = try head.restoreSeries(copy, since: segment) { defined.append(($0, $1)) }
        for (reference, series) in defined { replayed.define(reference, series, in: segment) }
        recent.noteNewest(newest)
        restored.add(seriesBefore: UInt32(head.seriesNumbers.upperBound), at: position)
    }
}

/// Records which series of a tenant a checkpoint has restored, and how much of the log each includes.
struct RestoredSeries {
    /// The checkpoint includes all log records of the tenant before this position.
    let start: LogPosition
    /// The slices in which the series were copied, in the order of series numbers.
    ///
    /// `end` is one past the slice's last series number, and `position` is the end of the log at the time when the
    /// slice was copied.
    private var parts: [(end: UInt32, position: LogPosition)] = []

    init(start: LogPosition = LogPosition(segment: 0, offset: 0)) { self.start = start }

    mutating func add(seriesBefore end: UInt32, at position: LogPosition) {
        parts.append((end, position))
    }

    /// The numbers of the restored series that already include the log record at `position`.
    func series(including position: LogPosition) -> Range<UInt32> {
        guard let last = parts.last, position < last.position else { return 0..<0 }
        // Slices that were copied later include more of the log.
        let first = parts.firstIndex { position < $0.position } ?? 0
        return (first == 0 ? 0 : parts[first - 1].end)..<last.end
    }
}
