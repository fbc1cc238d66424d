internal import CHashing
internal import MetricsModel
internal import Synchronization

/// Keeps a ``GrowthShape`` for timestamps that several series of a range function have in common.
///
/// This cache only saves time; it does not change results.
final class GrowthShapes: Sendable {
    private struct State {
        /// The shapes, by the hash of their timestamps.
        var shapes: [UInt64: GrowthShape] = [:]
        /// The same shapes by the hash of their encoded timestamps.
        var encoded: [UInt64: EncodedShape] = [:]
        /// The hashes of the lists of timestamps that have occurred once but got no shape; see ``eagerCount``.
        var seen: Set<UInt64> = []
        /// Bytes that are charged for the shapes.
        var size = 0
    }

    /// A cached shape that is found by the encoded timestamps of a series, so that these need not be decoded.
    private struct EncodedShape {
        let shape: GrowthShape
        /// The source's encoded timestamps.
        let times: [UInt8]
        /// The indexes of the samples between the start of the first window and the end of the last window.
        let inside: Range<Int>
    }

    private let windows: WindowGrid
    private let isRate: Bool
    private let isCounter: Bool
    private let memory: MemoryAccount
    private let state = Mutex(State())

    /// The maximum size in bytes of all shapes of one function.
    ///
    /// Beyond it, no more shapes are cached, and series without a shape are computed individually.
    private static let maximumSize = 16 << 20
    /// The number of shapes that are built eagerly, that is, the first time that their timestamps occur.
    ///
    /// Once the cache has this many shapes, a shape is built only for timestamps that have occurred before.
    private static let eagerCount = 128
    /// The maximum number of hashes in `seen`, which remembers the timestamps that have occurred once.
    private static let maximumSeen = 4096
    /// The minimum number of steps; with fewer, a shape saves too little time to justify its memory.
    private static let fewestSteps = 8
    /// The maximum number of steps, chosen so that the data of all windows of one shape fits into ``maximumSize``.
    private static let mostSteps = maximumSize / 64

    /// Nil if shapes are not possible or not useful for the function and its windows.
    init?(
        _ computation: RangeComputation,
        _ windows: WindowGrid,
        seriesCount: Int,
        memory: MemoryAccount
    ) {
        guard case .growth(let isCounter, let isRate) = computation else { return nil }
        guard windows.edges == .plain, seriesCount > 1,
            (Self.fewestSteps...Self.mostSteps).contains(windows.grid.count)
        else { return nil }
        self.windows = windows
        self.isRate = isRate
        self.isCounter = isCounter
        self.memory = memory
    }

    deinit { memory.release(state.withLock { $0.size }) }

    /// Computes the function for a series without decoding its timestamps.
    ///
    /// This is possible only if a shape is already cached under the series' encoded timestamps.
    ///
    /// - Returns: The number of samples in all windows; nil if the caller must instead read the series with its decoded
    ///   timestamps.
    func compute(
        _ index: Int,
        of source: any SeriesSource,
        _ memory: EvaluationMemory
    ) throws(EvaluationError) -> Int? {
        guard memory.remainingWastedReads > 0 else {
            memory.encodedTimes.removeAll(keepingCapacity: true)
            return nil
        }
        var found: EncodedShape?
        var canKeepTimes = false
        let isRead = try memory.readValues(index, of: source) { values, times in
            // Refuse series with staleness markers: removing them would misalign the values and the cached timestamps.
            guard !values.withUnsafeBufferPointer(\.hasMarkers) else { return false }
            canKeepTimes = true
            found = shape(ofEncoded: times)
            return found != nil
        }
        guard isRead, let found else {
            if !canKeepTimes { memory.encodedTimes.removeAll(keepingCapacity: true) }
            memory.remainingWastedReads -= 1
            return nil
        }
        memory.remainingWastedReads += 1
        try memory.stopCheck.count(memory.samples.values.count)
        try compute(found.shape, memory.samples.values, found.inside, memory)
        return found.shape.processed
    }

    /// Computes the function for a series with a cached or newly built shape.
    ///
    /// The cache lookup compares only the timestamps that lie within windows, because the chunks of series from one
    /// scrape may begin and end with different samples.
    ///
    /// - Parameter samples: Floats without staleness markers.
    /// - Returns: The number of samples in all windows; nil if no shape is available for the timestamps.
    func compute(
        _ samples: SampleColumns,
        _ memory: EvaluationMemory
    ) throws(EvaluationError) -> Int? {
        let inside = inside(samples.timestamps)
        guard inside.count > 1, inside.count < Int(Int32.max) else { return nil }
        let shape = samples.timestamps.withUnsafeBufferPointer {
            self.shape(of: UnsafeBufferPointer(rebasing: $0[inside]))
        }
        guard let shape else { return nil }
        keep(shape, inside, memory.encodedTimes)
        try compute(shape, samples.values, inside, memory)
        return shape.processed
    }

    private func compute(
        _ shape: GrowthShape,
        _ values: [Double],
        _ inside: Range<Int>,
        _ memory: EvaluationMemory
    ) throws(EvaluationError) {
        var resets: ResetCursor?
        if isCounter {
            // Move the cursor out of `memory`, so that its array has a single owner and is not copied on write.
            resets = memory.resets
            memory.resets = ResetCursor()
        }
        try values.withUnsafeBufferPointer { (values) throws(EvaluationError) in
            let values = UnsafeBufferPointer(rebasing: values[inside])
            resets?.find(in: values)
            try shape.compute(values, &resets, into: memory.column, &memory.stopCheck)
        }
        if let resets { memory.resets = resets }
    }

    // MARK: Encoded timestamps

    private func shape(ofEncoded times: [UInt8]) -> EncodedShape? {
        let hash = engram_xxh3_64(times, times.count)
        guard let known = state.withLock({ $0.encoded[hash] }) else { return nil }
        let isSame = known.times.withUnsafeBufferPointer { known in
            times.withUnsafeBufferPointer { compareBytes(known, $0) == 0 }
        }
        return isSame ? known : nil
    }

    /// Caches a shape under the hash of the encoded timestamps `times`, if the cache has room to store `times`.
    private func keep(_ shape: GrowthShape, _ inside: Range<Int>, _ times: [UInt8]) {
        guard !times.isEmpty else { return }
        let hash = engram_xxh3_64(times, times.count)
        state.withLock { state in
            guard state.encoded[hash] == nil, charge(times.count, &state) else { return }
            state.encoded[hash] = EncodedShape(shape: shape, times: times, inside: inside)
        }
    }

    // MARK: Timestamps

    /// Returns the indexes of the samples between the start of the first window and the end of the last window.
    private func inside(_ timestamps: [Int64]) -> Range<Int> {
        let start = windows.end(0).saturatingSubtract(windows.range)
        let end = windows.end(windows.grid.count - 1)
        let first = timestamps.partitioningIndex { $0 > start }
        return first..<max(first, timestamps.partitioningIndex { $0 > end })
    }

    private func shape(of timestamps: UnsafeBufferPointer<Int64>) -> GrowthShape? {
        let bytes = UnsafeRawBufferPointer(timestamps)
        let hash = engram_xxh3_64(bytes.baseAddress, bytes.count)
        let (known, isWanted) = state.withLock { state -> (GrowthShape?, Bool) in
            if let shape = state.shapes[hash] { return (shape, false) }
            guard state.shapes.count >= Self.eagerCount, !state.seen.contains(hash) else {
                return (nil, true)
            }
            if state.seen.count < Self.maximumSeen { state.seen.insert(hash) }
            return (nil, false)
        }
        if let known { return known.isShape(of: timestamps) ? known : nil }
        guard isWanted else { return nil }
        return make(timestamps, hash)
    }

    /// Makes a shape and keeps it if there is room.
    ///
    /// Several threads may make the same shape at once. Only the first shape is kept and stays charged.
    func make(
        _ timestamps: UnsafeBufferPointer<Int64>,
        _ hash: UInt64
    ) -> GrowthShape? {
        let size = windows.grid.count * GrowthShape.stepSize + timestamps.count * 8
        guard state.withLock({ charge(size, &$0) }) else { return nil }
        let shape = GrowthShape(timestamps: Array(timestamps), windows: windows, isRate: isRate)
        let known = state.withLock { state -> GrowthShape? in
            guard let known = state.shapes[hash] else {
                state.shapes[hash] = shape
                return nil
            }
            state.size -= size
            return known
        }
        guard let known else { return shape }
        memory.release(size)
        return known.isShape(of: timestamps) ? known : nil
    }

    /// Charges `size` more bytes for the cache; returns false if there is no room for them.
    private func charge(_ size: Int, _ state: inout State) -> Bool {
        guard state.size + size <= Self.maximumSize, (try? memory.charge(size)) != nil else {
            return false
        }
        state.size += size
        return true
    }
}

extension UnsafeBufferPointer<Double> {
    /// Whether there are staleness markers.
    var hasMarkers: Bool {
        // The loop is branchless, so that the compiler can vectorise it. `value - value` is 0 only for finite values,
        // so the search for markers runs only if there is a NaN or an infinity.
        var differences: UInt64 = 0
        for value in self { differences |= (value - value).bitPattern }
        return differences != 0 && contains(where: \.isAbsent)
    }
}

extension EvaluationMemory {
    /// Reads the values of a series without its timestamps; see ``SeriesSource/readValues(_:into:_:accept:)``.
    fileprivate func readValues(
        _ index: Int,
        of source: any SeriesSource,
        accept: (_ values: [Double], _ times: [UInt8]) -> Bool
    ) throws(EvaluationError) -> Bool {
        // Per-step statistics need the timestamp of each sample, so they rule out a values-only read.
        guard stepCounts == nil else { return false }
        do {
            let isRead = try source.readValues(
                index,
                into: &samples.values,
                &encodedTimes,
                accept: accept
            )
            if isRead { samplesRead += samples.values.count }
            return isRead
        } catch let error as EvaluationError {
            throw error
        } catch {
            throw .unreadable(description: "\(error)")
        }
    }
}
