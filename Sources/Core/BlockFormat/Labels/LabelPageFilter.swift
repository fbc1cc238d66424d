internal import CHashing
internal import MetricsModel

/// A Bloom filter that tests whether a label page may contain a label value.
///
/// The filter takes about a hundredth of the page's memory. It has no false negatives, and a false-positive rate of
/// about 1 in 270.
public struct LabelPageFilter: Sendable {
    private var words: [UInt64]

    private static let bitsPerValue = 12
    /// The number of bits that each value sets; eight would be optimal for 12 bits per value, but slower.
    private static let probes = 6

    /// Builds the filter of a label page; returns nil for other kinds of pages.
    public init?(_ page: OpenPage) {
        guard case .labels(let tables) = page.content else { return nil }
        let values = tables.reduce(0) { $0 + $1.columns.reduce(0) { $0 + $1.valueCount } }
        words = [UInt64](repeating: 0, count: values * Self.bitsPerValue / 64 + 1)
        for table in tables {
            for column in table.columns {
                column.forEachValue { add(Self.hash($0, ofLabel: column.name)) }
            }
        }
    }

    /// Approximate number of bytes in memory.
    public var size: Int { 64 + words.count * 8 }

    private mutating func add(_ hash: UInt64) {
        for probe in 0..<Self.probes {
            let bit = bit(probe, of: hash)
            words[bit >> 6] |= 1 << UInt64(bit & 63)
        }
    }

    func mayContain(_ hash: UInt64) -> Bool {
        (0..<Self.probes).allSatisfy { probe in
            let bit = bit(probe, of: hash)
            return words[bit >> 6] >> UInt64(bit & 63) & 1 == 1
        }
    }

    /// Derives each probe from the two halves of one hash (double hashing), which is as good as independent hashes.
    private func bit(_ probe: Int, of hash: UInt64) -> Int {
        let mixed = UInt32(truncatingIfNeeded: hash) &+ UInt32(probe) &* UInt32(hash >> 32 | 1)
        return Int((UInt64(mixed) * UInt64(words.count * 64)) >> 32)
    }

    /// - Parameter name: The index of the label's name in the directory of the block.
    static func hash(_ value: UnsafeRawBufferPointer, ofLabel name: Int) -> UInt64 {
        engram_xxh3_64_with_seed(value.baseAddress, value.count, UInt64(name))
    }
}

/// The set of label values that a matcher accepts.
struct WantedValues: Sendable {
    private let hashes: [UInt64]

    /// Collects the matcher's values; returns nil if the block lacks the label, or if the matcher is not limited to a
    /// fixed list of non-empty values.
    init?(_ test: LabelTest) {
        guard let name = test.name, !test.matcher.matchesEmpty,
            let values = test.matcher.literals
        else { return nil }
        hashes = values.map { value in
            var value = value
            return value.withUTF8 {
                LabelPageFilter.hash(UnsafeRawBufferPointer($0), ofLabel: name)
            }
        }
    }

    func mayBe(in page: LabelPageFilter) -> Bool { hashes.contains { page.mayContain($0) } }
}
