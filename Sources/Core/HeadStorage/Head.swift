internal import CHashing
public import MetricsModel
internal import Synchronization

/// Holds the recent samples of one tenant in memory, and supports appending, selecting and cutting them for a flush.
///
/// Each series is identified by a number, which is an index into flat tables. A series has a ``SeriesRecord`` with its
/// open chunk. Its closed chunks, including those of pending cuts, are stored in chains of fixed-size cells (see
/// ``CellArena``). Three kinds of samples are stored separately from the open chunk: out-of-order samples, floats whose
/// start timestamps keep changing, and histograms. A series never has two samples with the same timestamp. The same
/// calls in the same order always produce the same head.
public struct Head: ~Copyable, Sendable {
    public let settings: HeadSettings
    var records = PagedTable<SeriesRecord>(pageShift: 9)
    var chunks = ClosedChunks()
    var outOfOrder: [UInt32: OutOfOrderSamples] = [:]
    /// The samples that the open float chunks cannot hold and that are not in a closed chunk yet, by series number.
    ///
    /// A series keeps its entry even when the entry has no samples.
    var others: [UInt32: OtherSamples] = [:]
    /// The most recent start timestamp of each series' floats, by series number.
    ///
    /// The table only extends to the highest series number that has had a start timestamp.
    var latestStarts = PagedTable<Int64>(pageShift: 12)
    var lookup = SampleLookup()
    var labelIndex = LabelIndex()
    /// The number of times that the label index has been rebuilt.
    ///
    /// The numbers that the index gives to series (serials) and to labels are valid only until the next rebuild.
    public internal(set) var labelGeneration: UInt64 = 0
    /// The next label index while it is being built; otherwise empty.
    var rebuild = LabelIndexRebuild()
    var isRebuilding = false
    var windows = WindowSegments()
    /// The pending cuts, oldest first.
    var cuts: [HeadCut] = []
    /// The number of the next series that the newest cut has to visit; nil once the cut has visited all series.
    var unvisited: UInt32?
    /// A bit that flips at the start of each cut, and tells which series the newest cut has visited.
    ///
    /// A series has been visited if its own `cutParity` flag equals this value.
    var cutParity = false
    /// The ``HeadCut/mark`` of the newest cut.
    var latestMark: UInt32 = 0
    /// The cut whose samples are being freed.
    var finishing: FinishingCut?
    /// The newest timestamp in ms among the samples that left memory when a cut finished; `Int64.min` if there are
    /// none.
    public internal(set) var newestDropped = Int64.min
    var counts = Counts()
    var seriesCounts = SeriesCounts()
    var fingerprints = FingerprintIndex()
    /// The numbers of series that have left memory, which are reused for new series.
    var freeNumbers: [UInt32] = []
    /// A dummy field that makes the compiler keep the head at a fixed address.
    ///
    /// Without it, the compiler copies all 900 bytes of a head to the stack for each call of a read-only method. The
    /// value has no meaning.
    private let pin = Atomic<UInt8>(0)

    /// - Precondition: In `settings`, a window lasts at least 1 ms, and `samplesPerChunk` is between 1 and 65,535.
    public init(settings: HeadSettings) {
        precondition(settings.windowDuration > 0, "a window of \(settings.windowDuration) ms")
        precondition(
            (1...Int(UInt16.max)).contains(settings.samplesPerChunk),
            "a chunk of \(settings.samplesPerChunk) samples"
        )
        self.settings = settings
    }

    // MARK: Series

    /// Returns a reference to the series with this fingerprint; nil if the head has no such series.
    ///
    /// Only fingerprints are compared, not labels.
    public func reference(of fingerprint: Fingerprint) -> SeriesReference? {
        find(fingerprint).map(SeriesReference.init(number:))
    }

    /// Looks up many fingerprints, and prefetches the records that appending to their series will change.
    ///
    /// Clients usually send series in the order in which the series were created, so the record after the previous
    /// match is tried before the index.
    ///
    /// - Parameter references: Set to one entry for each fingerprint, in order; nil if it is unknown.
    public func lookUp(_ wanted: [Fingerprint], into references: inout [SeriesReference?]) {
        references.removeAll(keepingCapacity: true)
        references.reserveCapacity(wanted.count)
        var next = UInt32.max
        while references.count < wanted.count {
            let start = references.count
            references.append(addingCapacity: wanted.count - start) { references in
                for index in start..<wanted.count {
                    guard next < records.count, isLive(next, wanted[index]) else { return }
                    references.append(SeriesReference(number: next))
                    next += 1
                    let ahead = next &+ 24
                    if ahead < records.count { records.prefetch(ahead) }
                }
            }
            lookUpInIndex(wanted, upTo: references.count + 64, &references)
            next = references.last.flatMap(\.self).map { $0.number + 1 } ?? .max
        }
    }

    /// Looks up the fingerprints from `references.count` up to `end` in the fingerprint index, and appends the results
    /// to `references`.
    ///
    /// With many series, each lookup and each append misses the CPU cache. This method prefetches for a whole batch, so
    /// that the CPU waits for many misses in parallel. That cuts the cost per sample to a fifth.
    private func lookUpInIndex(
        _ wanted: [Fingerprint],
        upTo end: Int,
        _ references: inout [SeriesReference?]
    ) {
        let range = references.count..<min(end, wanted.count)
        // The prefetch distance: one memory access completes in the time of this many lookups.
        let distance = 12
        for fingerprint in wanted[range].prefix(distance) { fingerprints.prefetch(fingerprint) }
        for index in range {
            if index + distance < range.upperBound {
                fingerprints.prefetch(wanted[index + distance])
            }
            var probe = fingerprints.start(wanted[index])
            let number = fingerprints.next(wanted[index], &probe)
            if let number { records.prefetch(number) }
            references.append(number.map(SeriesReference.init(number:)))
        }
        // The index returns only candidates. Their full fingerprints are compared in this second pass, by which time
        // the prefetched records are in the cache.
        for index in range {
            guard let found = references[index], !isSeries(found.number, wanted[index]) else {
                continue
            }
            references[index] = reference(of: wanted[index])
        }
    }

    /// Prefetches the memory that appending to the series will touch: their records and the cells of full open chunks.
    ///
    /// The cells of a chunk form a linked list, so they can only be fetched one after the other. This method walks the
    /// lists of many chunks at once, so that their cache misses overlap. With many series, that halves the time to
    /// close a chunk.
    ///
    /// - Parameter series: References from this head to series in memory; nil is skipped.
    public func prefetch(_ series: [SeriesReference?]) {
        for case let reference? in series { records.prefetch(reference.number) }
        prefetchFullChunks(of: series)
    }

    /// Prefetches the cells of the series' open chunks that are full and are about to be closed.
    ///
    /// ``lookUp(_:into:)`` should already have fetched the records of these series.
    package func prefetchFullChunks(of series: [SeriesReference?]) {
        withUnsafeTemporaryAllocation(of: UInt32.self, capacity: series.count) { cells in
            var count = 0
            for case let reference? in series {
                let record = records[reference.number]
                guard record.pointee.sampleCount >= record.pointee.sampleLimit,
                    record.pointee.spilled != CellArena.none
                else { continue }
                chunks.arena.prefetch(record.pointee.spilled)
                cells[count] = record.pointee.spilled
                count += 1
            }
            while count > 0 {
                var left = 0
                for index in 0..<count {
                    let next = chunks.arena.next(cells[index])
                    guard next != CellArena.none else { continue }
                    chunks.arena.prefetch(next)
                    cells[left] = next
                    left += 1
                }
                count = left
            }
        }
    }

    /// Adds a series, or returns the existing one with the same fingerprint and labels.
    ///
    /// A series without samples leaves memory when the next cut finishes.
    ///
    /// - Parameter isValid: Whether the caller already knows that the key is canonical.
    public mutating func createSeries(
        _ fingerprint: Fingerprint,
        key: UnsafeBufferPointer<UInt8>,
        isValid: Bool = false
    ) throws(HeadError) -> SeriesReference {
        if let known = find(fingerprint) {
            let labels = labelIndex.labels(of: records[known].pointee.serial)
            guard labels.key.elementsEqual(key) else { throw .keyMismatch(fingerprint) }
            return SeriesReference(number: known)
        }
        do throws(LabelsError) {
            if !isValid { try Labels.validate(key) }
        } catch {
            throw .invalidKey(error)
        }
        let number = freeNumbers.last ?? UInt32(clamping: records.count)
        guard number < UInt32.max else { throw .full }
        let serial = try labelIndex.add(key: key, number: number)
        if !seriesCounts.isEmpty { noteSeries(1, key: key) }
        _ = freeNumbers.popLast()
        return addSeries(fingerprint, serial: serial, number: number)
    }

    /// Adds a series whose labels are in the index.
    ///
    /// - Parameter number: A free series number, or the next new one.
    mutating func addSeries(
        _ fingerprint: Fingerprint,
        serial: UInt32,
        number: UInt32
    ) -> SeriesReference {
        if number == records.count { records.append(SeriesRecord()) }
        var record = SeriesRecord()
        record.flags = cutParity ? [.live, .cutParity] : .live
        record.serial = serial
        record.fingerprintHigh = fingerprint.high
        record.fingerprintLow = fingerprint.low
        records[number].pointee = record
        fingerprints.insert(fingerprint, number: number)
        counts.created += 1
        return SeriesReference(number: number)
    }

    public func key(of series: SeriesReference) -> Labels {
        labelIndex.labels(of: records[series.number].pointee.serial)
    }

    public func fingerprint(of series: SeriesReference) -> Fingerprint {
        records[series.number].pointee.fingerprint
    }

    /// Whether a log segment contains the definition of a series.
    public func isIntroduced(_ series: SeriesReference, in segment: UInt64) -> Bool {
        records[series.number].pointee.introducedSegment == SeriesRecord.mark(ofSegment: segment)
    }

    /// Calls `define` for each series that a log segment does not define yet, and marks the series as defined in it.
    package mutating func introduce(
        _ numbers: [UInt32],
        in segment: UInt64,
        define: (SeriesReference, borrowing Head) -> Void
    ) {
        let mark = SeriesRecord.mark(ofSegment: segment)
        for number in numbers where records[number].pointee.introducedSegment != mark {
            records[number].pointee.introducedSegment = mark
            define(SeriesReference(number: number), self)
        }
    }

    /// Records that a log segment contains the definition of a series.
    ///
    /// Only the latest such segment is remembered.
    public mutating func markIntroduced(_ series: SeriesReference, in segment: UInt64) {
        records[series.number].pointee.introducedSegment = SeriesRecord.mark(ofSegment: segment)
    }

    /// The oldest log segment with samples that are only in memory; nil if there are none.
    ///
    /// Samples of pending cuts count as being only in memory.
    public var oldestSegmentNeeded: UInt64? {
        (cuts.compactMap(\.oldestSegment) + [windows.oldest].compactMap(\.self)).min()
    }

    /// The start (ms) of the oldest window with samples that are only in memory; nil if there are none.
    ///
    /// Samples of pending cuts count as being only in memory.
    public var oldestWindowNeeded: Int64? {
        (cuts.compactMap { $0.windows.min() } + [windows.oldestStart].compactMap(\.self)).min()
    }

    /// The end (ms) of the newest window with samples that belong to no cut; nil if there are none.
    public var newestWindowEnd: Int64? { windows.newestStart.map(settings.windowEnd(ofStart:)) }

    /// Number of series in memory.
    public var seriesCount: Int { fingerprints.count }

    public var statistics: HeadStatistics {
        HeadStatistics(
            seriesCount: fingerprints.count,
            sampleCount: counts.samples,
            approximateBytes: approximateBytes,
            seriesCreatedTotal: counts.created,
            seriesRemovedTotal: counts.removed,
            pendingCutCount: cuts.count
        )
    }

    /// The extra memory in bytes that a running flush uses: one cell per series of the cut, and the cuts' series lists.
    package var flushOverhead: Int {
        let count = max(cuts.last?.series.count ?? 0, finishing?.cut.series.count ?? 0)
        return CellArena.size(ofCells: count) + cuts.reduce(0) { $0 + $1.series.capacity * 4 }
    }

    private var approximateBytes: Int {
        MemoryLayout<Head>.size + records.size + fingerprints.size + labelIndex.size
            + rebuild.size + freeNumbers.capacity * 4 + chunks.arena.size + counts.otherBytes
            + latestStarts.size + lookup.size
            + outOfOrder.values.reduce(0) { $0 + $1.size }
            + cuts.reduce(0) { $0 + $1.series.capacity * 4 }
    }

    func find(_ fingerprint: Fingerprint) -> UInt32? {
        var probe = fingerprints.start(fingerprint)
        while let number = fingerprints.next(fingerprint, &probe) {
            if isSeries(number, fingerprint) { return number }
        }
        return nil
    }

    @inline(__always)
    func isSeries(_ number: UInt32, _ fingerprint: Fingerprint) -> Bool {
        let record = records[number]
        return record.pointee.fingerprintLow == fingerprint.low
            && record.pointee.fingerprintHigh == fingerprint.high
    }

    /// Whether the record with this number is in use and has this fingerprint.
    ///
    /// Unlike ``isSeries(_:_:)``, it may be called for a free record.
    @inline(__always)
    private func isLive(_ number: UInt32, _ fingerprint: Fingerprint) -> Bool {
        isSeries(number, fingerprint) && records[number].pointee.flags.contains(.live)
    }

    /// Removes an empty series from memory.
    mutating func remove(_ number: UInt32) {
        let record = records[number]
        if !seriesCounts.isEmpty {
            labelIndex.labels(of: record.pointee.serial).key.withUnsafeBufferPointer {
                noteSeries(-1, key: $0)
            }
        }
        fingerprints.remove(record.pointee.fingerprint, number: number)
        labelIndex.remove(record.pointee.serial)
        rebuild.remove(record.pointee.serial, number: number)
        removeOthers(number)
        record.dropOpenChunk(in: &chunks.arena)
        record.pointee.flags = []
        freeNumbers.append(number)
        counts.removed += 1
    }

    /// Running totals for ``statistics``.
    struct Counts {
        var samples = 0
        /// The total size in bytes of all ``OtherSamples``.
        var otherBytes = 0
        var created: UInt64 = 0
        var removed: UInt64 = 0
        /// The number of times that ``Head/compactSeries(moved:)`` has renumbered the series.
        var compactions: UInt64 = 0
    }
}

extension PagedTable where Element == SeriesRecord {
    /// Prefetches a record that will be used soon.
    @inline(__always)
    func prefetch(_ number: UInt32) {
        let record = UnsafeRawPointer(self[number])
        engram_prefetch(record)
        engram_prefetch(record + 64)
    }
}
