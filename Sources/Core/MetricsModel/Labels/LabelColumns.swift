/// The labels of several series, stored in columns.
///
/// Each distinct label is stored once, and each series refers to its labels by their indexes. This layout suits
/// counting or comparing the labels of many series, because no strings have to be created for each series.
public struct LabelColumns: Sendable, Equatable {
    /// Names and values of the distinct labels without separators: the first name, its value, the second name,
    /// and so on.
    public var strings: [UInt8]
    /// The end offset in ``strings`` of each name and value; two for each label.
    public var stringEnds: [UInt32]
    public var fingerprints: [Fingerprint]
    /// For each series, the end of its labels in ``labelNumbers``.
    public var labelEnds: [UInt32]
    /// The labels of all series, as indexes of distinct labels; the labels of one series are sorted by name.
    public var labelNumbers: [UInt32]

    public init() {
        strings = []
        stringEnds = []
        fingerprints = []
        labelEnds = []
        labelNumbers = []
    }

    public var seriesCount: Int { fingerprints.count }

    /// Whether the columns have reached any of their size limits.
    ///
    /// The limits are 4096 series, 65 536 entries in ``labelNumbers``, and 256 KiB in ``strings``.
    public var isFull: Bool {
        seriesCount >= 4096 || labelNumbers.count >= 64 << 10 || strings.count >= 256 << 10
    }

    /// The approximate number of bytes in memory.
    package var size: Int {
        strings.count + stringEnds.count * 4 + seriesCount * 20 + labelNumbers.count * 4
    }

    /// The number of distinct labels.
    public var labelCount: Int { stringEnds.count / 2 }

    public func name(of label: Int) -> ArraySlice<UInt8> { string(label * 2) }

    public func value(of label: Int) -> ArraySlice<UInt8> { string(label * 2 + 1) }

    /// The position of a series' labels in ``labelNumbers``.
    public func labels(of series: Int) -> Range<Int> {
        (series == 0 ? 0 : Int(labelEnds[series - 1]))..<Int(labelEnds[series])
    }

    /// The series key of a series.
    ///
    /// It is canonical if the columns were made from canonical keys.
    public func key(of series: Int) -> [UInt8] {
        var key: [UInt8] = []
        for number in labelNumbers[labels(of: series)] {
            name(of: Int(number)).withUnsafeBufferPointer { name in
                value(of: Int(number)).withUnsafeBufferPointer { value in
                    SeriesKey.append(name: name, value: value, to: &key)
                }
            }
        }
        return key
    }

    /// Adds a label to the distinct labels.
    ///
    /// The caller must ensure that the label has not been added before.
    ///
    /// - Returns: The index of the label.
    public mutating func addLabel(
        name: some Collection<UInt8>,
        value: some Collection<UInt8>
    ) -> UInt32 {
        strings.append(contentsOf: name)
        stringEnds.append(UInt32(strings.count))
        strings.append(contentsOf: value)
        stringEnds.append(UInt32(strings.count))
        return UInt32(labelCount - 1)
    }

    /// Adds a series, given the indexes of its labels in order of their names; the labels must have been added before.
    public mutating func addSeries(_ fingerprint: Fingerprint, _ labels: some Sequence<UInt32>) {
        labelNumbers.append(contentsOf: labels)
        fingerprints.append(fingerprint)
        labelEnds.append(UInt32(labelNumbers.count))
    }

    /// Whether the columns are consistent with each other.
    ///
    /// Columns from another process must pass this check before they are used.
    public var isConsistent: Bool {
        stringEnds.count.isMultiple(of: 2) && labelEnds.count == seriesCount
            && Self.isAscending(stringEnds, upTo: strings.count)
            && Self.isAscending(labelEnds, upTo: labelNumbers.count)
            && labelNumbers.allSatisfy { $0 < labelCount }
    }

    private func string(_ index: Int) -> ArraySlice<UInt8> {
        strings[(index == 0 ? 0 : Int(stringEnds[index - 1]))..<Int(stringEnds[index])]
    }

    private static func isAscending(_ ends: [UInt32], upTo last: Int) -> Bool {
        var previous: UInt32 = 0
        for end in ends {
            guard end >= previous else { return false }
            previous = end
        }
        return Int(previous) == last
    }
}
