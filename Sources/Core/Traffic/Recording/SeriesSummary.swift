/// Summarises the set of series of an hour in one number, so that the recorder can later detect that some of these
/// series are gone.
struct SeriesSummary: Sendable, Equatable {
    /// The highest of the series' hashes; it identifies one series, whose presence can be checked later.
    private(set) var highest = 0.0
    /// A checksum of all hashes; ``unknown`` if the hour was recorded again with a different set of series.
    private var checksum = 0.0

    private static let scale = Double(1 << 20)
    /// The checksum value that means "unknown".
    ///
    /// It is higher than any real checksum, so that it wins when readers take the highest value of all passes.
    private static let unknown = scale - 1

    init() {}

    init(value: Double) {
        highest = value.rounded(.down)
        checksum = (value - highest) * Self.scale
    }

    /// The number that is stored: ``highest`` is its integer part, and the checksum is its fractional part.
    var value: Double { highest + checksum / Self.scale }

    /// This summary with its checksum set to ``unknown``, so that it differs from the summary of any real set of
    /// series.
    var withoutChecksum: SeriesSummary { SeriesSummary(value: highest + Self.unknown / Self.scale) }

    /// - Parameter hash: The hash of a series, which is a 32-bit integer.
    mutating func add(_ hash: Double) {
        highest = max(highest, hash)
        checksum = (checksum + hash).truncatingRemainder(dividingBy: Self.unknown)
    }
}
