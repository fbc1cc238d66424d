public import MetricsModel

/// Counts series, grouped by the values of some of their labels.
///
/// Counting an instant vector needs only the newest value of each series, and reading that value is far cheaper than
/// reading whole chunks and label sets.
extension Head {
    /// The numbers that the label index has assigned to these label names; nil for names that no series has.
    public func nameNumbers(_ names: [String]) -> [UInt32?] { names.map { labelIndex.name($0) } }

    /// Continues a search, and counts the matching series in each group.
    ///
    /// A series is not counted if its newest sample in the search's range is a staleness marker.
    ///
    /// - Parameters:
    ///   - limit: How many candidates to look at.
    ///   - names: The labels to group by, as returned by ``nameNumbers(_:)``; at most
    ///     ``SeriesGroup/maximumLabelCount``.
    /// - Returns: One group for each run of consecutive series with the same values for `names`. The same values may
    ///   therefore appear in several groups. The result is nil if the newest sample of any series may be a histogram.
    public func groups(
        _ search: inout SeriesSearch,
        limit: Int,
        by names: [UInt32?]
    ) -> [SeriesGroup]? {
        var groups: [SeriesGroup] = []
        // Consecutive series usually belong to the same group.
        var current: SeriesGroup?
        let isPlain = visitNewest(&search, limit: limit, by: names) { fingerprint, _, values in
            guard let values else { return }
            let one = SeriesGroup(values: values, count: 1, first: fingerprint)
            if values == current?.values {
                current?.add(one)
            } else {
                if let current { groups.append(current) }
                current = one
            }
        }
        if let current { groups.append(current) }
        return isPlain ? groups : nil
    }

    /// Continues a search, and calls the body for each matching series that has a float sample in the search's range.
    ///
    /// - Parameter body: Receives the series' fingerprint, the timestamp of its newest float sample in the range, and
    ///   its values for the grouping labels `names`. The label values are nil if that sample is a staleness marker.
    /// - Returns: False if any series was skipped because its newest sample may be a histogram.
    @inline(__always)
    public func visitNewest(
        _ search: inout SeriesSearch,
        limit: Int,
        by names: [UInt32?],
        _ body: (Fingerprint, _ time: Int64, SeriesGroup.Values?) -> Void
    ) -> Bool {
        let range = search.range
        var isPlain = true
        visit(&search, limit: limit) { serial, number in
            let record = records[number]
            guard record.pointee.newest >= range.start else { return }
            guard !record.pointee.flags.contains(.others) else {
                isPlain = false
                return
            }
            let newest =
                record.pointee.newest < range.end
                ? (record.pointee.newest, Double(bitPattern: record.pointee.newestBits))
                : newestFloat(of: number, in: range)
            guard let (time, value) = newest else { return }
            var values = SeriesGroup.Values()
            for (index, name) in names.enumerated() {
                guard let name, let place = labelIndex.place(of: serial, name: name) else {
                    continue
                }
                values[index] = place + 1
            }
            body(record.pointee.fingerprint, time, StaleMarker.isMarker(value) ? nil : values)
        }
        return isPlain
    }

    /// The series' newest float in `range`, for the case that the range ends before the series' newest sample.
    private func newestFloat(of number: UInt32, in range: TimeRange) -> (Int64, Double)? {
        let record = records[number]
        let isOpen = record.pointee.sampleCount > 0 && record.pointee.firstTimestamp < range.end
        // The open chunk holds the newest samples, unless the series also has out-of-order samples or ``OtherSamples``.
        if isOpen, record.pointee.flags.isDisjoint(with: [.outOfOrder, .others]),
            newestChunk(of: number).map({ $1.maxTime < record.pointee.firstTimestamp }) ?? true
        {
            return record.withSamples(in: chunks.arena) { timestamps, values in
                timestamps.lastIndex { $0 < range.end }.flatMap { index in
                    timestamps[index] < range.start ? nil : (timestamps[index], values[index])
                }
            }
        }
        var samples = SampleColumns()
        OwnChunks.merge(chunks(of: number, in: range), into: &samples)
        return samples.timestamps.lastIndex { range.contains($0) }
            .map { (samples.timestamps[$0], samples.values[$0]) }
    }

    /// The labels of a group; `names` must be the label name numbers by which the series were grouped.
    public func labels(of group: SeriesGroup, _ names: [UInt32?]) -> Labels {
        labels(of: group.values, names)
    }

    /// The labels with these names and values.
    public func labels(of values: SeriesGroup.Values, _ names: [UInt32?]) -> Labels {
        var pairs: [(String, String)] = []
        for (index, name) in names.enumerated() where values[index] > 0 {
            guard let name else { continue }
            let found = labelIndex.pairs.names[Int(name)]
            let value = labelIndex.pairs.pairs[Int(found.pairs[Int(values[index] - 1)])].value
            pairs.append(
                (labelIndex.symbols.string(found.symbol), labelIndex.symbols.string(value))
            )
        }
        return Labels(pairs)
    }
}

/// A group of series that have the same values for the grouping labels, with the number of series in the group.
public struct SeriesGroup: Sendable {
    /// The maximum number of grouping labels that fit into ``Values``.
    public static let maximumLabelCount = 2

    public let values: Values
    public var count: Int
    /// The smallest fingerprint among the series in the group.
    package var first: Fingerprint

    /// Adds the series that `other` counts, which must belong to the same group.
    package mutating func add(_ other: SeriesGroup) {
        count += other.count
        first = min(first, other.first)
    }

    /// The values of a group's labels, encoded as one number for each grouping label.
    ///
    /// The number is the value's position among all values of that label, plus one. It is 0 if the label is absent.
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
