internal import MetricsModel

/// An open page that holds the timestamps of the summaries of some rows.
///
/// `@unchecked Sendable`: the elements of `lists` point into arrays that never change; see ``ColumnPages``.
final class SummaryTimesPage: @unchecked Sendable {
    /// The rows of the block that this page covers.
    let items: Range<Int>
    /// For each row, the index in `lists` of its summary's timestamps, plus one; 0 if the row has no summary.
    private let numbers: [Int32]
    private let lists: [SummaryTimes]
    private let content: Content

    /// The elements of all ``lists``, concatenated into shared arrays.
    private struct Content {
        var timestamps: [Int64] = []
        var omitted: [OmittedSamples] = []
        var markers: [Int64] = []
    }

    /// The fields of one list, and the indexes at which its elements end in the arrays of ``Content``.
    private struct Entry {
        let slot: SummarySlot
        let sampleCount: Int
        let longestDistance: Int64
        let keepsPairs: Bool
        let ends: (timestamps: Int, omitted: Int, markers: Int)
    }

    /// - Parameter stored: The stored bytes of the page. Not trusted.
    init(
        _ page: BlockPage,
        stored: [UInt8],
        directory: BlockDirectory,
        with decompressor: borrowing PageDecompressor
    ) throws(BlockFormatError) {
        let bytes = try page.open(stored, with: decompressor)
        var reader = PageReader(bytes, section: page.section, page: page.index)
        var content = Content()
        var entries: [Entry] = []
        var numbers = [Int32](repeating: 0, count: page.items.count)
        // If the page has a newer version, its rows are treated as having no summaries.
        if try reader.byte() == SummaryLayout.version {
            for _ in 0..<(try reader.count(.itemCount, ofAtLeast: 6)) {
                entries.append(try Self.list(&reader, directory, into: &content))
            }
            for row in numbers.indices {
                numbers[row] = Int32(try reader.number(.dictionaryIndex, in: 0...entries.count))
            }
            try reader.finish()
        }
        var starts = (timestamps: 0, omitted: 0, markers: 0)
        lists = entries.map { entry in
            defer { starts = entry.ends }
            return SummaryTimes(
                slot: entry.slot,
                sampleCount: entry.sampleCount,
                longestDistance: entry.longestDistance,
                keepsPairs: entry.keepsPairs,
                timestamps: content.timestamps.pointer(starts.timestamps..<entry.ends.timestamps),
                omitted: content.omitted.pointer(starts.omitted..<entry.ends.omitted),
                markers: content.markers.pointer(starts.markers..<entry.ends.markers)
            )
        }
        items = page.items
        self.numbers = numbers
        self.content = content
    }

    /// Approximate number of bytes in memory.
    var size: Int {
        4 * numbers.count + MemoryLayout<SummaryTimes>.stride * lists.count
            + 8 * content.timestamps.capacity
            + MemoryLayout<OmittedSamples>.stride * content.omitted.capacity
    }

    /// The timestamps of a row's summary; nil if the row has no summary.
    ///
    /// The result is valid only as long as this page exists.
    func times(ofRow row: Int) -> SummaryTimes? {
        let number = Int(numbers[row - items.lowerBound])
        return number == 0 ? nil : lists[number - 1]
    }

    private static func list(
        _ reader: inout PageReader,
        _ directory: BlockDirectory,
        into content: inout Content
    ) throws(BlockFormatError) -> Entry {
        let location = reader.location
        let hours = try reader.byte()
        guard let slot = SummarySlot(rawValue: hours) else {
            throw .invalidField(location, .timeRange, found: UInt64(hours))
        }
        let count = try reader.number(.sampleCount, in: 1...SummaryLayout.maximumKeptCount)
        let interval = Int64(try reader.number(.timeRange, in: 0...Int.max))
        let longest = Int64(try reader.number(.timeRange, in: 0...Int.max))
        var (sampleCount, previous, followsMarker) = (count, Int64(0), true)
        var (keepsPairs, endsRun) = (true, false)
        for index in 0..<count {
            let head = try reader.number(
                .sampleCount,
                in: 0...2 * BlockLayout.maximumSamplesPerSeries
            )
            let (omitted, isMarker) = (head >> 1, head & 1 == 1)
            let time = try previous &+ Int64(omitted + 1) &* interval &+ reader.signedVarint()
            guard time >= directory.minTime, time <= directory.maxTime,
                SummarySlot.times.contains(time), index == 0 || time - previous > Int64(omitted),
                omitted == 0 || !(followsMarker || isMarker)
            else {
                throw .invalidField(reader.location, .timeRange, found: UInt64(bitPattern: time))
            }
            if endsRun, isMarker || time > slot.end(of: previous) { keepsPairs = false }
            endsRun = omitted > 0
            if omitted > 0 {
                content.omitted.append(OmittedSamples(after: previous, count: omitted))
            }
            if isMarker { content.markers.append(time) }
            content.timestamps.append(time)
            sampleCount += omitted
            (previous, followsMarker) = (time, isMarker)
        }
        return Entry(
            slot: slot,
            sampleCount: sampleCount,
            longestDistance: longest,
            keepsPairs: keepsPairs && !endsRun,
            ends: (content.timestamps.count, content.omitted.count, content.markers.count)
        )
    }
}

/// The timestamps of a summary, which are valid only as long as their ``SummaryTimesPage`` exists.
struct SummaryTimes {
    let slot: SummarySlot
    /// The total number of samples, both kept and omitted.
    let sampleCount: Int
    /// The longest interval between an omitted sample and its neighbours, in milliseconds.
    let longestDistance: Int64
    /// Whether the last two values of each summary period (`slot`) are kept, as `irate` needs.
    let keepsPairs: Bool
    /// The timestamps of the kept samples, ascending; at least one.
    let timestamps: UnsafeBufferPointer<Int64>
    let omitted: UnsafeBufferPointer<OmittedSamples>
    /// The timestamps of staleness markers, all of which are kept.
    let markers: UnsafeBufferPointer<Int64>

    /// Whether the summary shows every period in which the series is absent.
    ///
    /// This has two conditions. No long gap may lie among the omitted samples. And if a staleness marker occurs before
    /// the series' last sample, the summary must keep the two values before that marker.
    var showsPauses: Bool {
        longestDistance <= SummaryUse.longestPause
            && (keepsPairs || markers.isEmpty || markers.first == timestamps.last)
    }
}

extension Array {
    /// A pointer to a range of elements, valid as long as the array exists and does not change.
    fileprivate func pointer(_ range: Range<Int>) -> UnsafeBufferPointer<Element> {
        withUnsafeBufferPointer { UnsafeBufferPointer(rebasing: $0[range]) }
    }
}
