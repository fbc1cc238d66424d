internal import CHashing
internal import MetricsModel

/// Tells which values labels may have in a label page, in about a hundredth of the page's memory.
///
/// It is a Bloom filter: it has no false negatives, and a false-positive rate of about 1 in 270.
public struct LabelPageFilter: Sendable {
    private var words: [UInt64]

    private static let bitsPerValue = 12
    /// How many bits each value sets; the best number for twelve bits would be eight, which takes longer.
    private static let probes = 6

    /// Nil for pages without labels.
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

    /// Nil if the test also passes other values, or series without the label.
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
