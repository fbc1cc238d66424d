public import MetricsModel

/// Counts series by some of their labels.
///
/// A count of an instant vector needs only the newest value of each series, which is far less work than to read whole
/// chunks and label sets.
extension Head {
    /// The numbers of some label names; nil for names that no series has.
    public func nameNumbers(_ names: [String]) -> [UInt32?] { names.map { labelIndex.name($0) } }

    /// Counts the next series that match, and whose newest sample in the search's range is not a staleness marker.
    ///
    /// - Parameters:
    ///   - limit: How many candidates to look at.
    ///   - names: From ``nameNumbers(_:)``; at most ``SeriesGroup/maximumLabelCount``.
    /// - Returns: A group may appear several times. nil if the newest sample of a series may be a histogram.
    public func groups(
        _ search: inout SeriesSearch,
        limit: Int,
        by names: [UInt32?]
    ) -> [SeriesGroup]? {
        let range = search.range
        var groups: [SeriesGroup] = []
        // Neighbours usually belong to the same group.
        var current = SeriesGroup(values: SeriesGroup.Values(), count: 0)
        var isPlain = true
        visit(&search, limit: limit) { serial, number in
            let record = records[number]
            guard record.pointee.newest >= range.start else { return }
            if record.pointee.flags.contains(.others) { isPlain = false }
            let value =
                record.pointee.newest < range.end
                ? Double(bitPattern: record.pointee.newestBits) : newestValue(of: number, in: range)
            guard let value, !StaleMarker.isMarker(value) else { return }
            var values = SeriesGroup.Values()
            for (index, name) in names.enumerated() {
                guard let name, let place = labelIndex.place(of: serial, name: name) else {
                    continue
                }
                values[index] = place + 1
            }
            if values != current.values {
                if current.count > 0 { groups.append(current) }
                current = SeriesGroup(values: values, count: 0)
            }
            current.count += 1
        }
        if current.count > 0 { groups.append(current) }
        return isPlain ? groups : nil
    }

    /// The newest value in a range that ends before the newest sample of the series.
    private func newestValue(of number: UInt32, in range: TimeRange) -> Double? {
        let record = records[number]
        let isOpen = record.pointee.sampleCount > 0 && record.pointee.firstTimestamp < range.end
        // If no sample is apart, the open chunk has the newest ones.
        if isOpen, record.pointee.flags.isDisjoint(with: [.outOfOrder, .others]),
            newestChunk(of: number).map({ $1.maxTime < record.pointee.firstTimestamp }) ?? true
        {
            return record.withSamples(in: chunks.arena) { timestamps, values in
                timestamps.lastIndex { $0 < range.end }.flatMap { index in
                    timestamps[index] < range.start ? nil : values[index]
                }
            }
        }
        var samples = SampleColumns()
        OwnChunks.merge(chunks(of: number, in: range), into: &samples)
        return samples.timestamps.lastIndex { range.contains($0) }.map { samples.values[$0] }
    }

    /// The labels of a group that was counted by these names.
    public func labels(of group: SeriesGroup, _ names: [UInt32?]) -> Labels {
        var pairs: [(String, String)] = []
        for (index, name) in names.enumerated() where group.values[index] > 0 {
            guard let name else { continue }
            let found = labelIndex.pairs.names[Int(name)]
            let value = labelIndex.pairs.pairs[Int(found.pairs[Int(group.values[index] - 1)])].value
            pairs.append(
                (labelIndex.symbols.string(found.symbol), labelIndex.symbols.string(value))
            )
        }
        return Labels(pairs)
    }
}

/// A number of series of a head that have the same values of some labels.
public struct SeriesGroup: Sendable {
    /// The most labels that ``Values`` can tell apart.
    public static let maximumLabelCount = 2

    public let values: Values
    public var count: Int

    /// For each label the place of its value among those of the name, plus one; 0 if the series lack it.
    public struct Values: Sendable, Hashable {
        private var bits: UInt64 = 0

        subscript(index: Int) -> UInt32 {
            get { UInt32(truncatingIfNeeded: bits >> UInt64(32 * index)) }
            set {
                let shift = UInt64(32 * index)
                bits = bits & ~(0xffff_ffff << shift) | UInt64(newValue) << shift
            }
        }
    }
}
