internal import ChunkCoding
internal import Glibc
internal import MetricsModel

/// Serialises a head for a checkpoint of the write-ahead log, in the form that `docs/reference/formats/checkpoint.md`
/// describes.
///
/// ``restore(_:)`` and ``restoreSeries(_:since:define:)`` read the resulting copies.
extension Head {
    /// A value that changes whenever a cut begins or ends, and when series leave memory or get new numbers.
    ///
    /// Copies made in several calls are consistent with each other only if this value did not change in between.
    public struct CutState: Sendable, Equatable {
        let latestMark: UInt32
        let pendingCount: Int
        let removedCount: UInt64
        let compactions: UInt64
        let labelGeneration: UInt64
    }

    public var cutState: CutState {
        CutState(
            latestMark: latestMark,
            pendingCount: cuts.count,
            removedCount: counts.removed,
            compactions: counts.compactions,
            labelGeneration: labelGeneration
        )
    }

    /// Whether a cut is still visiting series, or the cleanup after a cut is still in progress.
    ///
    /// The head cannot be copied while this is true.
    public var isCutting: Bool { unvisited != nil || finishing != nil }

    /// Copies the head's state apart from series and labels, mainly its windows and pending cuts.
    ///
    /// - Precondition: not ``isCutting``.
    public func copyOutline() -> [UInt8] {
        precondition(!isCutting, "a cut has not visited all series")
        var bytes: [UInt8] = []
        bytes.appendVarint(UInt64(settings.windowDuration))
        bytes.appendSignedVarint(newestDropped)
        bytes.appendVarint(UInt64(UInt32(clamping: labelIndex.deadCount + labelIndex.lostCount)))
        windows.append(to: &bytes)
        bytes.appendVarint(UInt64(cuts.count))
        for cut in cuts {
            bytes.appendVarint(cut.id)
            bytes.appendSignedVarint(cut.before)
            bytes.appendVarint(cut.oldestSegment.map { $0 &+ 1 } ?? 0)
        }
        return bytes
    }

    /// Copies labels that were added since the last copy; call it before ``copySeries(_:definedIn:after:)``.
    ///
    /// - Parameter copied: The labels that earlier copies already contain.
    /// - Returns: The copy, and whether all labels have now been copied.
    public func copyLabels(
        _ copied: inout CopiedLabels,
        after header: [UInt8] = []
    ) -> (bytes: [UInt8], isWhole: Bool) {
        var bytes = header
        let isWhole = labelIndex.copyTables(&copied, limit: Self.labelsPerCopy, to: &bytes)
        return (bytes, isWhole)
    }

    /// The maximum number of strings, and of label pairs, in one copy.
    ///
    /// Writes are blocked while a copy is made, so each copy has to be small.
    private static let labelsPerCopy = 50_000

    /// Copies series with all their samples; their labels are copied as positions in the label table.
    ///
    /// - Parameters:
    ///   - numbers: The series to copy, as a subrange of ``seriesNumbers``.
    ///   - segment: A log segment; the copy records for each series whether this segment contains its definition.
    ///   - header: Bytes to put before the copy.
    public func copySeries(
        _ numbers: Range<Int>,
        definedIn segment: UInt64,
        after header: [UInt8] = []
    ) -> [UInt8] {
        var found: [SeriesCopy] = []
        found.reserveCapacity(numbers.count)
        var size = header.count
        for number in UInt32(numbers.lowerBound)..<UInt32(numbers.upperBound)
        where records[number].pointee.flags.contains(.live) {
            let copy = measure(number)
            size += copy.size
            found.append(copy)
        }
        let mark = SeriesRecord.mark(ofSegment: segment)
        return [UInt8](unsafeUninitializedCapacity: size) { target, count in
            guard let base = target.baseAddress else { return }
            var writer = FieldWriter(to: base)
            header.withUnsafeBytes { writer.copy($0) }
            var chains = ChainCopies()
            for copy in found {
                let record = records[copy.number]
                write(copy, isDefined: record.pointee.introducedSegment == mark, &writer)
                writer.copy(copy.labelPositions)
                writeSamples(copy, &writer, &chains)
            }
            chains.finish(in: chunks.arena)
            count = writer.position - UnsafeMutableRawPointer(base)
            precondition(count <= size, "a copy of \(count) bytes in the room for \(size)")
        }
    }

    /// The longest prefix of `numbers` whose samples fit into `limit` bytes; it has at least one series.
    package func prefix(of numbers: Range<Int>, size limit: Int) -> (numbers: Range<Int>, size: Int)
    {
        var size = 0
        for number in numbers where records[UInt32(number)].pointee.flags.contains(.live) {
            var own = others[UInt32(number)]?.size ?? 0
            visitClosedChunks(of: UInt32(number), in: .all) { own += Int($1.size) }
            if size > 0, own > limit - size { return (numbers.lowerBound..<number, size) }
            size += own
        }
        return (numbers, size)
    }

    // MARK: Sizes

    /// A series that will be copied.
    private struct SeriesCopy {
        let number: UInt32
        /// The series' labels, encoded as `LabelIndex.labelPositions(of:)` returns them.
        let labelPositions: UnsafeRawBufferPointer
        /// How many of the series' closed chunks are copied.
        var chunkCount = 0
        /// The chunks that are encoded just for the copy.
        ///
        /// They hold the out-of-order samples, the series' ``OtherSamples``, and the open float chunk if it has a start
        /// timestamp. An open chunk without a start timestamp is copied separately.
        var others: [EncodedChunk] = []
        /// The encoded newest sample if it is a histogram; otherwise empty.
        var newestHistogram: [UInt8] = []
        /// The maximum number of bytes that the copy can have.
        var size: Int

        /// Upper bounds, in bytes, on the encoded metadata fields of one series (`fieldsSize`) and of one chunk
        /// (`chunkFieldsSize`).
        static let fieldsSize = 120
        static let chunkFieldsSize = 40
    }

    private func measure(_ number: UInt32) -> SeriesCopy {
        let record = records[number]
        let labelPositions = labelIndex.labelPositions(of: record.pointee.serial)
        var copy = SeriesCopy(
            number: number,
            labelPositions: labelPositions,
            size: SeriesCopy.fieldsSize + labelPositions.count + record.pointee.streamSize
        )
        var next = newestChunk(of: number)
        while let (_, header) = next {
            copy.chunkCount += 1
            copy.size += SeriesCopy.chunkFieldsSize + Int(header.size)
            next = chunk(header.older)
        }
        let flags = record.pointee.flags
        guard !flags.isDisjoint(with: [.outOfOrder, .others, .hasStart]) else { return copy }
        copy.others = outOfOrder[number]?.chunks(settings) ?? []
        copy.others += others[number]?.chunks(settings) ?? []
        if flags.contains(.hasStart) { copy.others.append(encodeOpenChunk(number)) }
        copy.size += copy.others.reduce(0) { $0 + SeriesCopy.chunkFieldsSize + $1.bytes.count }
        if let newest = others[number]?.newestHistogram {
            HistogramBytes.append(newest, to: &copy.newestHistogram)
            copy.size += copy.newestHistogram.count
        }
        return copy
    }

    // MARK: Fields

    private func write(_ copy: SeriesCopy, isDefined: Bool, _ writer: inout FieldWriter) {
        let record = records[copy.number]
        var flags: CopiedSeriesFlags = []
        if isDefined { flags.insert(.isDefined) }
        if record.pointee.hasPlainOpenChunk { flags.insert(.hasOpenChunk) }
        if !copy.newestHistogram.isEmpty { flags.insert(.newestIsHistogram) }
        writer.byte(flags.rawValue)
        writer.varint(UInt64(copy.number))
        writer.fixed64(record.pointee.fingerprintHigh)
        writer.fixed64(record.pointee.fingerprintLow)
    }

    private func writeSamples(
        _ copy: SeriesCopy,
        _ writer: inout FieldWriter,
        _ chains: inout ChainCopies
    ) {
        let record = records[copy.number]
        writer.signedVarint(record.pointee.newest)
        writer.fixed64(record.pointee.newestBits)
        if record.pointee.hasPlainOpenChunk {
            writer.varint(UInt64(record.pointee.sampleCount))
            writer.varint(UInt64(record.pointee.sampleLimit))
            writer.varint(UInt64(record.pointee.lastDelta))
            writer.varint(UInt64(record.pointee.span))
            let size = record.pointee.streamSize
            writer.varint(size)
            writer.fill(size) {
                guard let target = $0.baseAddress else { return }
                record.copyStream(to: target, from: chunks.arena, &chains)
            }
        }
        writer.varint(copy.chunkCount + copy.others.count)
        for chunk in copy.others.reversed() {
            writer.writeChunk(cut: 0, chunk.minTime, chunk.maxTime, chunk.count, chunk.bytes.count)
            chunk.bytes.withUnsafeBytes { writer.copy($0) }
        }
        var next = newestChunk(of: copy.number)
        while let (chunk, header) = next {
            let cut = cuts.firstIndex { $0.mark == header.cut }.map { $0 + 1 } ?? 0
            let size = Int(header.size)
            writer.writeChunk(cut: cut, header.minTime, header.maxTime, Int(header.count), size)
            writer.fill(size) { chunks.copy(chunk, size: size, to: $0) }
            next = self.chunk(header.older)
        }
        guard !copy.newestHistogram.isEmpty else { return }
        writer.varint(copy.newestHistogram.count)
        copy.newestHistogram.withUnsafeBytes { writer.copy($0) }
    }
}

/// Flags that describe the contents of a copied series.
struct CopiedSeriesFlags: OptionSet {
    let rawValue: UInt8

    /// The series is defined in the log segment that was passed to `copySeries`.
    static let isDefined = CopiedSeriesFlags(rawValue: 1)
    static let hasOpenChunk = CopiedSeriesFlags(rawValue: 2)
    static let newestIsHistogram = CopiedSeriesFlags(rawValue: 4)
}

extension FieldWriter {
    fileprivate mutating func writeChunk(
        cut: Int,
        _ minTime: Int64,
        _ maxTime: Int64,
        _ count: Int,
        _ size: Int
    ) {
        varint(cut)
        signedVarint(minTime)
        varint(UInt64(bitPattern: maxTime &- minTime))
        varint(count)
        varint(size)
    }
}
