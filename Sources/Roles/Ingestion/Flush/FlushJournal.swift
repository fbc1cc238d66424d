internal import ClusterInterface
internal import MetricsModel

/// Tracks the blocks that an ingester has flushed, and which of them the database is known to have.
///
/// At first a block is *kept*: the archive (`FlushArchive`, on the ingester's disk) has a copy of its bytes. The next
/// `StoreMark` (a point in the database's history) becomes the block's *receipt*. Any database that has reached that
/// mark contains the block. When the database has advanced far enough beyond the mark, the bytes are dropped and only a
/// *trace* remains, which records the block's tenant and time range. A deletion request for which the journal has no
/// room leaves a trace too.
///
/// Invariant: blocks and receipts are sorted by number, so the blocks without a receipt are the last ones.
struct FlushJournal {
    /// A flushed block.
    struct Entry: Equatable {
        var number: UInt64
        var record: BlockRecord
        /// Whether the archive has a copy of the block's bytes.
        var isKept: Bool
        /// The database term in which the block is known to have been stored; nil if there is no such term.
        ///
        /// A term is one run of the database server.
        var term: String?
        /// The block's `deletionsSeen`, if the database has lost the block and keeps refusing it; otherwise nil.
        ///
        /// A loss is already recorded for such a block.
        var refusedMark: Int64?
    }

    /// The maximum number of blocks that are remembered individually.
    static let maximumBlocks = 1 << 20
    /// The maximum number of traces; neighbours are merged to stay below it.
    static let maximumTraces = 256
    /// The maximum number of tenants in a trace; beyond it, the trace applies to all tenants.
    static let maximumTenantsPerTrace = 64
    /// The maximum number of remembered deletion requests; ``maximumDeletionsSize`` limits the total bytes of their
    /// selectors.
    static let maximumDeletions = 1000
    static let maximumDeletionsSize = 4 << 20
    /// The longest time in milliseconds between a deletion request and its commit.
    static let longestDeletionCommit: Int64 = 60_000

    private(set) var notes: FlushNotes
    private(set) var entries: [Entry]
    /// The total size in bytes of the blocks that have a copy in the archive.
    private(set) var keptSize: Int
    private(set) var newestNumber: UInt64
    private let settings: FlushKeeper.Settings
    /// The notes at the time when the database first refused to store a lost block again; nil if it refuses none.
    private var notesAtRefusal: FlushNotes?

    init(_ contents: FlushArchiveContents, settings: FlushKeeper.Settings) {
        self.settings = settings
        notes = contents.notes
        if !contents.damaged.isEmpty { notes.completeSince = nil }
        entries = contents.blocks.map {
            Entry(
                number: $0.number,
                record: $0.record,
                isKept: true,
                term: contents.notes.known?.term
            )
        }
        keptSize = entries.reduce(0) { $0 + $1.record.size }
        newestNumber = max(entries.last?.number ?? 0, notes.receipts.last?.through ?? 0)
    }

    // MARK: Flushes

    /// Records a block that the database has committed, and makes room in the archive for a copy of it.
    ///
    /// - Parameter term: The database term that was current, as far as is known, before the block was sent.
    /// - Returns: The block's entry, and the numbers of older blocks whose copies must be removed from the archive.
    mutating func add(_ record: BlockRecord, in term: String?) -> (Entry, evicted: [UInt64]) {
        let isKept = settings.duration > 0 && record.size <= settings.maximumSize
        var evicted: [UInt64] = []
        if entries.count >= Self.maximumBlocks {
            evicted = remove(first: entries.count / 2)
            notes.completeSince = nil
        }
        if isKept { keptSize += record.size }
        // Evict refused blocks last, because the archive has their only copy.
        for isRefused in [false, true] {
            for index in entries.indices {
                guard keptSize > settings.maximumSize else { break }
                guard (entries[index].refusedMark != nil) == isRefused else { continue }
                if dropBytes(at: index) { evicted.append(entries[index].number) }
            }
        }
        newestNumber += 1
        let entry = Entry(number: newestNumber, record: record, isKept: isKept, term: term)
        entries.append(entry)
        return (entry, evicted)
    }

    /// Records that the copy of a block could not be written to the archive.
    mutating func noteNotKept(_ number: UInt64) {
        if let index = entries.lastIndex(where: { $0.number == number }) { dropBytes(at: index) }
    }

    /// Notes that the journal may lack earlier flushes.
    mutating func doubtPast() { notes.completeSince = nil }

    /// The notes to save in the archive.
    ///
    /// They are marked as incomplete as long as some flushed block has no record on the disk, either as a copy or as a
    /// trace.
    var notesToSave: FlushNotes {
        var notes = notes
        if entries.contains(where: { !$0.isKept }) { notes.completeSince = nil }
        // After a restart, all blocks count as stored in the term of `known`. Keep the earlier term, so that the next run
        // retries the refused blocks.
        if let notesAtRefusal { notes.known = notesAtRefusal.known }
        return notes
    }

    /// Whether some block still needs a receipt, that is, a database mark that was made after the block was committed.
    var needsMark: Bool { firstWithoutReceipt < entries.count }

    // MARK: A new term

    /// The database terms of all the marks that the journal holds, sorted.
    var terms: [String] {
        let marks = notes.receipts.map(\.mark) + notes.traces.map(\.mark)
        return Set(marks.map(\.term) + [notes.known?.term].compactMap(\.self)).sorted()
    }

    /// The data that the database has lost and that cannot be stored again, because only traces of it remain.
    ///
    /// - Parameter terms: How far the database has progressed in each term.
    func losses(given terms: [String: Int64]) -> [DataLoss] {
        Self.united(notes.traces.filter { !$0.mark.isReached(by: terms) }.flatMap(\.losses))
    }

    /// Forgets the marks that the database has not reached after a failover; call it after recording
    /// ``losses(given:)``.
    mutating func goBack(to terms: [String: Int64]) {
        notes.receipts = Array(notes.receipts.prefix { $0.mark.isReached(by: terms) })
        notes.traces = notes.traces.compactMap { trace in
            // A trace covers several blocks, whose receipts range from `firstProgress` to the trace's mark. Drop the
            // trace if the database has reached none of these receipts. Otherwise keep the trace and lower its mark to
            // the database's progress, because the earlier blocks may have survived.
            guard let reached = terms[trace.mark.term], reached >= trace.firstProgress else {
                return nil
            }
            var trace = trace
            trace.mark.progress = min(trace.mark.progress, reached)
            return trace
        }
    }

    /// The blocks that are not known to be in the database in the given term.
    func doubtful(in term: String) -> [Entry] {
        entries[firstWithoutReceipt...].filter { $0.term != term }
    }

    /// Records that the blocks in `numbers` were checked in `term`, and forgets the blocks in `lost`.
    mutating func noteFound(_ numbers: Set<UInt64>, lost: Set<UInt64>, in term: String) {
        for index in entries.indices where numbers.contains(entries[index].number) {
            if lost.contains(entries[index].number) { dropBytes(at: index) }
            entries[index].term = term
        }
        entries.removeAll { lost.contains($0.number) }
    }

    /// Records which blocks the database keeps refusing, with the ``Entry/refusedMark`` for each block's number.
    mutating func noteRefused(_ marks: [UInt64: Int64]) {
        for index in entries.indices { entries[index].refusedMark = marks[entries[index].number] }
        notesAtRefusal = marks.isEmpty ? nil : notesAtRefusal ?? notes
    }

    // MARK: Database marks, expiry and deletion requests

    /// Records a new mark of the database; the check for lost blocks must already have run for the mark's term.
    ///
    /// - Parameter through: The number of the newest block that was committed before the mark was made; nil if there is
    ///   none.
    /// - Returns: The numbers of the blocks whose copies are no longer needed.
    mutating func advance(to mark: StoreMark, covering through: UInt64?) -> [UInt64] {
        notes.known = mark
        if notes.completeSince == nil { notes.completeSince = mark.progress }
        let covered = entries[firstWithoutReceipt...].prefix {
            $0.term == mark.term && $0.number <= through ?? 0
        }
        if let last = covered.last {
            notes.receipts.append(FlushNotes.Receipt(through: last.number, mark: mark))
        }
        // The mark's progress is roughly the database's time. Use it instead of the local clock to measure age, so that
        // nothing expires while the database is unavailable.
        return expire(before: mark.progress - settings.duration, now: mark.progress)
    }

    /// Forgets the deletion requests that are too old at `now`, a time of the database's clock.
    mutating func expireDeletions(at now: Int64) {
        notes.deletions.removeAll { [settings] in $0.requestedAt < now - settings.duration }
    }

    /// Remembers deletion requests, and leaves a trace of each request that exceeds the limits.
    ///
    /// The oldest requests of the tenant that uses the most room are forgotten first.
    ///
    /// - Parameter mark: The database's newest mark.
    mutating func remember(_ deletions: [SeriesDeletion], at mark: StoreMark) {
        let new = unknown(among: deletions)
        guard !new.isEmpty else { return }
        let ranked = Self.rankedByShare(notes.deletions + new)
        var size = 0
        let kept = ranked.prefix(Self.maximumDeletions).prefix { deletion in
            size += deletion.selectorsSize
            return size <= Self.maximumDeletionsSize
        }
        notes.deletions = kept.sorted { ($0.requestedAt, $0.number) < ($1.requestedAt, $1.number) }
        let forgotten = ranked.dropFirst(kept.count)
        guard let newest = forgotten.map(\.requestedAt).max() else { return }
        addTrace(of: forgotten.map(\.loss), requestedBy: newest, mark)
    }

    /// Adds a trace for deletion requests that were made up to `time` but that this ingester may not have read.
    ///
    /// The tenants of these requests are unknown, so the trace applies to all tenants.
    mutating func noteUnreadDeletions(requestedBy time: Int64, at mark: StoreMark) {
        addTrace(of: [DataLoss(ofUnknownBlocksBefore: time)], requestedBy: time, mark)
    }

    /// Filters `deletions` down to the requests that the journal has not recorded yet.
    func unknown(among deletions: [SeriesDeletion]) -> [SeriesDeletion] {
        deletions.filter { one in !notes.deletions.contains { Self.isSame($0, one) } }
    }

    /// Merges losses into at most one for each tenant, so that the result covers at least the same tenants and times.
    ///
    /// If there are too many tenants, or if any loss applies to all tenants, the result is a single loss for all
    /// tenants.
    static func united(_ losses: [DataLoss]) -> [DataLoss] {
        var ranges: [TenantID?: TimeRange] = [:]
        for loss in losses {
            ranges[loss.tenant] = loss.range.union(ranges[loss.tenant] ?? loss.range)
        }
        if ranges.count > maximumTenantsPerTrace || ranges[nil] != nil {
            ranges = [nil: ranges.values.reduce(TimeRange(start: 0, end: 0)) { $0.union($1) }]
        }
        return ranges.map { DataLoss(tenant: $0.key, range: $0.value, cause: .databaseWentBack) }
            .sorted { $0.tenant?.name ?? "" < $1.tenant?.name ?? "" }
    }

    // MARK: Helpers

    private var firstWithoutReceipt: Int {
        let through = notes.receipts.last?.through ?? 0
        return entries.lastIndex { $0.number <= through }.map { $0 + 1 } ?? 0
    }

    /// Replaces blocks with traces.
    ///
    /// A block is replaced if its receipt is older than `horizon`, or if it has a receipt but no copy in the archive.
    private mutating func expire(before horizon: Int64, now: Int64) -> [UInt64] {
        let isAnyOld = notes.receipts.contains { $0.mark.progress < horizon }
        guard isAnyOld || entries.contains(where: { !$0.isKept }) else { return [] }
        var (rest, staying, expired) = (entries[...], [Entry](), [Entry]())
        var receipts: [FlushNotes.Receipt] = []
        for receipt in notes.receipts {
            let own = rest.prefix { $0.number <= receipt.through }
            rest = rest.dropFirst(own.count)
            let isOld = receipt.mark.progress < horizon
            let leaving = own.filter { isOld || !$0.isKept }
            addTrace(of: leaving.map(\.record.loss), receipt.mark, now: now)
            expired += leaving.filter(\.isKept)
            guard leaving.count < own.count else { continue }
            staying += own.filter(\.isKept)
            receipts.append(receipt)
        }
        entries = staying + rest
        notes.receipts = receipts
        keptSize -= expired.reduce(0) { $0 + $1.record.size }
        return expired.map(\.number)
    }

    /// Sorts deletion requests so that the ones to forget first come last.
    ///
    /// For each request, it adds up the count and selector size of that request and all newer requests of the same
    /// tenant. The sort key is the larger of the two totals, each taken as a fraction of its limit.
    private static func rankedByShare(_ deletions: [SeriesDeletion]) -> [SeriesDeletion] {
        var used: [TenantID: (count: Int, size: Int)] = [:]
        let newestFirst = deletions.sorted { $0.requestedAt > $1.requestedAt }
        let ranked = newestFirst.map { deletion -> (share: Int, deletion: SeriesDeletion) in
            var own = used[deletion.tenant] ?? (count: 0, size: 0)
            own.count += 1
            own.size += deletion.selectorsSize
            used[deletion.tenant] = own
            return (max(own.count * maximumDeletionsSize, own.size * maximumDeletions), deletion)
        }
        return ranked.sorted { $0.share < $1.share }.map(\.deletion)
    }

    /// Adds a trace for deletion requests that were made up to `time`.
    ///
    /// All these requests are committed by `time` plus ``longestDeletionCommit``, so that sum becomes the progress of
    /// the trace's mark. If the database has not got that far yet, the trace gets the current `mark` instead. In that
    /// case the next checks read the requests again, and add traces with later marks.
    private mutating func addTrace(
        of losses: [DataLoss],
        requestedBy time: Int64,
        _ mark: StoreMark
    ) {
        let progress = min(mark.progress, time + Self.longestDeletionCommit)
        addTrace(of: losses, StoreMark(term: mark.term, progress: progress), now: mark.progress)
    }

    private mutating func addTrace(of single: [DataLoss], _ mark: StoreMark, now: Int64) {
        guard !single.isEmpty else { return }
        let losses = Self.united(single)
        let place = notes.traces.lastIndex { $0.mark.progress <= mark.progress }.map { $0 + 1 } ?? 0
        notes.traces.insert(
            FlushNotes.Trace(firstProgress: mark.progress, mark: mark, losses: losses),
            at: place
        )
        guard notes.traces.count > Self.maximumTraces else { return }
        // Merge the two adjacent traces that span the least time relative to their age, so that recent ones stay
        // precise.
        let traces = notes.traces
        func cost(_ later: Int) -> Double {
            let end = Double(traces[later].mark.progress)
            return (end - Double(traces[later - 1].firstProgress)) / max(1, Double(now) - end)
        }
        guard let later = traces.indices.dropFirst().min(by: { cost($0) < cost($1) }) else {
            return
        }
        let earlier = notes.traces.remove(at: later - 1)
        notes.traces[later - 1].firstProgress = min(
            earlier.firstProgress,
            traces[later].firstProgress
        )
        notes.traces[later - 1].losses = Self.united(earlier.losses + traces[later].losses)
    }

    /// - Returns: The numbers of the removed blocks that had a copy in the archive.
    private mutating func remove(first count: Int) -> [UInt64] {
        let kept = entries.prefix(count).filter(\.isKept)
        keptSize -= kept.reduce(0) { $0 + $1.record.size }
        entries.removeFirst(count)
        return kept.map(\.number)
    }

    /// - Returns: Whether the block had a copy in the archive.
    @discardableResult
    private mutating func dropBytes(at index: Int) -> Bool {
        guard entries[index].isKept else { return false }
        entries[index].isKept = false
        keptSize -= entries[index].record.size
        return true
    }

    private static func isSame(_ left: SeriesDeletion, _ right: SeriesDeletion) -> Bool {
        left.requestedAt == right.requestedAt && left.tenant == right.tenant
            && left.range == right.range
            && left.selectors.elementsEqual(right.selectors) { $0.utf8.elementsEqual($1.utf8) }
    }
}

extension BlockRecord {
    /// The loss to record if the database loses this block.
    var loss: DataLoss { DataLoss(tenant: tenant, range: range, cause: .databaseWentBack) }
}

extension SeriesDeletion {
    /// The loss to record if the database loses this request and it cannot be submitted again.
    fileprivate var loss: DataLoss {
        let times = TimeRange(start: max(0, range.start), end: max(0, range.end))
        return DataLoss(tenant: tenant, range: times, cause: .databaseWentBack)
    }

    /// The total size of the selectors in bytes.
    fileprivate var selectorsSize: Int { selectors.reduce(0) { $0 + $1.utf8.count } }
}
