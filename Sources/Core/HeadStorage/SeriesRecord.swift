internal import ChunkCoding
internal import Glibc
internal import MetricsModel

/// The fixed-size part of a series, in 128 bytes: two cache lines that are fetched together.
///
/// The field `tail` holds the last bytes of the open chunk. It has the size of a cell's payload, and is copied to the
/// ``CellArena`` when it is full.
///
/// The first four fields must stay in this order, because appending a sample may write past the end of `tail` and
/// restores only the next three fields.
struct SeriesRecord {
    /// The last bytes of the open chunk's ``SampleStream``.
    ///
    /// Earlier bytes are in the chain of cells that begins at `spilled`.
    var tail = InlineArray<60, UInt8>(repeating: 0)
    /// The cell that holds the open chunk's bytes just before the tail; it links to the cells with earlier bytes.
    ///
    /// It is `CellArena.none` if the tail holds all bytes.
    var spilled = CellArena.none
    /// Timestamp of the newest sample that the series ever had, ms; `Int64.min` before the first one.
    var newest = Int64.min
    /// Bits of the newest sample's value.
    var newestBits: UInt64 = 0
    var fingerprintHigh: UInt64 = 0
    var fingerprintLow: UInt64 = 0
    /// Time between the last two samples of the open chunk, ms.
    var lastDelta: UInt32 = 0
    /// The time from the newest sample to the exclusive end of the open chunk's window, in milliseconds.
    ///
    /// Limited to what 32 bits can hold.
    var windowLeft: UInt32 = 0
    /// Time from the open chunk's first sample to its last, ms.
    var span: UInt32 = 0
    /// The log segment that contains the series' definition, as encoded by ``mark(ofSegment:)``; 0 if there is none.
    var introducedSegment: UInt32 = 0
    /// The series' newest closed chunk; see ``ClosedChunks``.
    var chunks = CellArena.none
    /// The sequence number that identifies the series in the ``LabelIndex``.
    var serial: UInt32 = 0
    /// Number of samples in the open chunk; 0 if there is no open chunk.
    var sampleCount: UInt16 = 0
    /// The maximum number of samples for the open chunk.
    var sampleLimit: UInt16 = 0
    /// Number of cells in the chain that begins at `spilled`.
    var spilledCount: UInt16 = 0
    var tailSize: UInt8 = 0
    var flags = Flags()

    static let tailCapacity = CellArena.payloadSize

    struct Flags: OptionSet {
        let rawValue: UInt8

        /// The record is in use.
        static let live = Flags(rawValue: 1)
        /// The series has an entry in the head's out-of-order samples.
        static let outOfOrder = Flags(rawValue: 2)
        /// The series has an entry in the head's `others`; see ``OtherSamples``.
        static let others = Flags(rawValue: 4)
        /// Tells whether the newest cut has visited the series, which is the case if this flag equals `Head.cutParity`.
        ///
        /// Each new cut toggles `Head.cutParity`, which marks all series as unvisited at once.
        static let cutParity = Flags(rawValue: 8)
        /// All samples of the open chunk have the same start timestamp, which is stored in the head's `latestStarts`.
        static let hasStart = Flags(rawValue: 16)
    }

    var hasSamples: Bool { newest != .min || sampleCount > 0 }

    /// Whether the series has an open chunk whose samples have no start timestamp.
    ///
    /// Such a chunk can be read from its ``SampleStream`` alone, which holds only timestamps and values.
    var hasPlainOpenChunk: Bool { sampleCount > 0 && !flags.contains(.hasStart) }

    var fingerprint: Fingerprint { Fingerprint(high: fingerprintHigh, low: fingerprintLow) }

    /// The timestamp of the open chunk's first sample, if there is an open chunk.
    var firstTimestamp: Int64 { newest &- Int64(span) }

    /// Bytes of the open chunk's stream.
    var streamSize: Int { Int(spilledCount) * SeriesRecord.tailCapacity + Int(tailSize) }

    /// A 32-bit number for a log segment, never 0.
    ///
    /// The numbers wrap around, but two segments with the same number are too far apart to exist at the same time.
    static func mark(ofSegment segment: UInt64) -> UInt32 {
        max(UInt32(truncatingIfNeeded: segment &+ 1), 1)
    }
}

/// Changes to the open chunk, through a pointer to the record.
extension UnsafeMutablePointer<SeriesRecord> {
    /// A pointer to `tail`, which is the record's first field.
    private var tailBytes: UnsafeMutableRawPointer { UnsafeMutableRawPointer(self) }

    /// Starts an open chunk.
    ///
    /// - Parameter windowEnd: The exclusive end of the window, clamped to `Int64.max`.
    /// - Precondition: There is no open chunk.
    func startChunk(timestamp: Int64, value: Double, windowEnd: Int64, limit: Int) {
        SampleStream.writeFirst(timestamp: timestamp, bits: value.bitPattern, to: tailBytes)
        pointee.tailSize = UInt8(SampleStream.firstSize)
        pointee.sampleCount = 1
        pointee.sampleLimit = UInt16(limit)
        pointee.lastDelta = 0
        pointee.windowLeft = UInt32(clamping: UInt64(bitPattern: windowEnd &- timestamp))
        pointee.span = 0
        pointee.newest = timestamp
        pointee.newestBits = value.bitPattern
    }

    /// Adds a sample to the open chunk, if it belongs there.
    ///
    /// - Precondition: `timestamp` is later than that of the series' newest sample.
    /// - Returns: false if there is no open chunk, if the chunk is full, or if the sample is in a later window.
    @inline(__always)
    func push(timestamp: Int64, value: Double, in arena: inout CellArena) -> Bool {
        let delta = UInt64(bitPattern: timestamp &- pointee.newest)
        guard pointee.sampleCount < pointee.sampleLimit, delta < UInt64(pointee.windowLeft) else {
            return false
        }
        let step = Int64(bitPattern: delta) &- Int64(pointee.lastDelta)
        let change = value.bitPattern ^ pointee.newestBits
        // Writing the sample may overrun the tail and overwrite the next three fields (`spilled`, `newest` and
        // `newestBits`). All three are set again below.
        let spilled = pointee.spilled
        var size = Int(pointee.tailSize)
        size &+= SampleStream.write(step: step, change: change, to: tailBytes + size)
        if size > SeriesRecord.tailCapacity {
            spill(after: spilled, to: &arena)
            size &-= SeriesRecord.tailCapacity
        } else {
            pointee.spilled = spilled
        }
        pointee.tailSize = UInt8(truncatingIfNeeded: size)
        let shortDelta = UInt32(truncatingIfNeeded: delta)
        pointee.lastDelta = shortDelta
        pointee.windowLeft &-= shortDelta
        pointee.span &+= shortDelta
        pointee.newest = timestamp
        pointee.newestBits = value.bitPattern
        pointee.sampleCount &+= 1
        return true
    }

    /// Copies the full tail to a new cell, and moves the bytes that were written past its end to the start of the tail.
    @inline(never)
    private func spill(after previous: UInt32, to arena: inout CellArena) {
        let cell = arena.take()
        memcpy(arena.address(cell), tailBytes, SeriesRecord.tailCapacity)
        arena.setNext(cell, previous)
        memcpy(tailBytes, tailBytes + SeriesRecord.tailCapacity, SampleStream.maximumSize)
        pointee.spilled = cell
        pointee.spilledCount += 1
    }

    /// Copies the open chunk's stream.
    ///
    /// - Parameter target: Room for ``SeriesRecord/streamSize`` bytes.
    func copyStream(to target: UnsafeMutableRawPointer, from arena: borrowing CellArena) {
        var cell = pointee.spilled
        var position = Int(pointee.spilledCount) * SeriesRecord.tailCapacity
        memcpy(target + position, tailBytes, Int(pointee.tailSize))
        while cell != CellArena.none {
            position -= SeriesRecord.tailCapacity
            let bytes = arena.address(cell)
            memcpy(target + position, bytes, SeriesRecord.tailCapacity)
            cell = arena.next(cell)
        }
    }

    /// Starts to copy the open chunk's stream to `target`, as part of the batch `copies`.
    ///
    /// The bytes in `target` may be incomplete until ``ChainCopies/finish(in:)`` returns.
    func copyStream(
        to target: UnsafeMutableRawPointer,
        from arena: borrowing CellArena,
        _ copies: inout ChainCopies
    ) {
        let count = Int(pointee.spilledCount)
        memcpy(target + count * SeriesRecord.tailCapacity, tailBytes, Int(pointee.tailSize))
        copies.add(reversed: pointee.spilled, count: count, to: target, in: arena)
    }

    /// Calls the body with the samples of the open chunk.
    ///
    /// - Precondition: There is an open chunk.
    func withSamples<Result>(
        in arena: borrowing CellArena,
        _ body: (UnsafeMutableBufferPointer<Int64>, UnsafeMutableBufferPointer<Double>) -> Result
    ) -> Result {
        let count = Int(pointee.sampleCount)
        let size = pointee.streamSize
        // The stream is copied to a buffer before the closures below, because they cannot capture the borrowed `arena`.
        let bytes = UnsafeMutableRawPointer.allocate(byteCount: size + 8, alignment: 8)
        defer { bytes.deallocate() }
        copyStream(to: bytes, from: arena)
        memset(bytes + size, 0, 8)
        return withUnsafeTemporaryAllocation(of: Int64.self, capacity: count) { timestamps in
            withUnsafeTemporaryAllocation(of: Double.self, capacity: count) { values in
                guard let times = timestamps.baseAddress, let numbers = values.baseAddress else {
                    preconditionFailure("an open chunk of \(count) samples")
                }
                SampleStream.read(bytes, count: count, timestamps: times, values: numbers)
                return body(timestamps, values)
            }
        }
    }

    /// Encodes the current samples of the open chunk.
    ///
    /// - Parameter start: The start timestamp that all samples of the chunk share; 0 if it is unknown.
    func encodeOpenChunk(start: Int64, in arena: borrowing CellArena) -> EncodedChunk {
        withSamples(in: arena) { timestamps, values in
            let starts = start == 0 ? [] : [Int64](repeating: start, count: values.count)
            return EncodedChunk(
                timestamps: UnsafeBufferPointer(timestamps).span,
                values: UnsafeBufferPointer(values).span,
                starts: starts.span
            )
        }
    }

    /// Returns the open chunk as a sample stream, which is cheaper than encoding it.
    func streamOpenChunk(in arena: borrowing CellArena) -> EncodedChunk {
        let size = pointee.streamSize
        let scratch = UnsafeMutableRawPointer.allocate(byteCount: size, alignment: 8)
        defer { scratch.deallocate() }
        copyStream(to: scratch, from: arena)
        return EncodedChunk(
            streamOf: Int(pointee.sampleCount),
            minTime: pointee.firstTimestamp,
            maxTime: pointee.newest,
            size: size
        ) { memcpy($0, scratch, size) }
    }

    /// Removes the open chunk's samples.
    ///
    /// The record keeps the timestamp and value of the newest sample.
    func dropOpenChunk(in arena: inout CellArena) {
        arena.give(backChain: pointee.spilled)
        pointee.flags.remove(.hasStart)
        pointee.spilled = CellArena.none
        pointee.spilledCount = 0
        pointee.tailSize = 0
        pointee.sampleCount = 0
        pointee.sampleLimit = 0
        pointee.lastDelta = 0
        pointee.windowLeft = 0
        pointee.span = 0
    }
}
