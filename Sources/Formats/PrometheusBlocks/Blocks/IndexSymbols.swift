internal import MetricsModel

/// The symbol table of an index, which holds all label names and values.
///
/// A large table stays in its file. Only the offset of every 16th symbol and the recently used symbols are kept in
/// memory.
final class IndexSymbols {
    private let window: SourceWindow
    /// Where the symbols are in the file.
    private let range: Range<Int>
    /// Whether a reference is a file offset, as in version 1, and not the number of the symbol.
    private let referencesAreOffsets: Bool
    private let count: Int
    /// The offset of each group of symbols from the beginning of ``range``.
    private var groupOffsets: [UInt32] = []
    /// A cache of recently used symbols, indexed by reference modulo the cache size.
    private var recent = [Entry](repeating: Entry(), count: recentCount)
    private var recentBytes: [UInt8] = []

    private struct Entry {
        var reference: UInt64 = 0
        /// The symbol's range in ``recentBytes``; nil if the entry is free.
        var bytes: Range<Int>?
    }

    private static let groupSize = 16
    private static let recentCount = 1 << 12
    private static let maximumRecentSize = 4 << 20
    /// The maximum size in bytes of a symbol table that is loaded into memory whole.
    private static let maximumHeldSize = 16 << 20

    init(_ source: any ByteSource, at offset: Int, version: UInt8) throws(PrometheusFormatError) {
        let scan = SourceWindow(source)
        let section = try scan.section(at: offset, "the symbols")
        guard section.count >= 4 else {
            throw source.failure("the symbols are missing", at: offset)
        }
        count = Int(try scan.uint32(at: section.lowerBound))
        range = section.dropFirst(4)
        referencesAreOffsets = version == 1
        window = SourceWindow(source, readAhead: 1024)

        var next = range.lowerBound
        for number in 0..<count {
            if number % Self.groupSize == 0 { groupOffsets.append(UInt32(next - range.lowerBound)) }
            next = try scan.part(at: next).upperBound
            guard next <= range.upperBound else {
                throw source.failure("there are fewer than \(count) symbols", at: offset)
            }
        }
        if range.count <= Self.maximumHeldSize {
            let end = min(source.size, range.upperBound + SourceWindow.maximumVarintSize)
            _ = try window.bytes(at: range.lowerBound, count: end - range.lowerBound)
        }
    }

    /// Resolves the symbol references of a label and adds it to the series key.
    ///
    /// - Parameter offset: The file offset to report in errors.
    func addLabel(
        name: UInt64,
        value: UInt64,
        to builder: inout SeriesKeyBuilder,
        offset: Int
    ) throws(PrometheusFormatError) {
        if recentBytes.count > Self.maximumRecentSize {
            recentBytes.removeAll(keepingCapacity: true)
            for slot in recent.indices { recent[slot] = Entry() }
        }
        let (name, value) = (try find(name, for: offset), try find(value, for: offset))
        try recentBytes.withUnsafeBufferPointer { bytes throws(PrometheusFormatError) in
            try builder.add(
                name: .init(rebasing: bytes[name]),
                value: .init(rebasing: bytes[value]),
                offset: offset
            )
        }
    }

    /// Returns the range of a symbol in ``recentBytes``, reading it from the file if it is not cached.
    private func find(
        _ reference: UInt64,
        for user: Int
    ) throws(PrometheusFormatError) -> Range<Int> {
        let slot = Int(reference % UInt64(Self.recentCount))
        if recent[slot].reference == reference, let bytes = recent[slot].bytes { return bytes }
        guard let number = Int(exactly: reference), let place = try place(of: number),
            place.upperBound <= range.upperBound
        else { throw PrometheusFormatError("there is no symbol \(reference)", offset: user) }
        let start = recentBytes.count
        recentBytes += try window.bytes(at: place.lowerBound, count: place.count)
        recent[slot] = Entry(reference: reference, bytes: start..<recentBytes.count)
        return start..<recentBytes.count
    }

    private func place(of reference: Int) throws(PrometheusFormatError) -> Range<Int>? {
        if referencesAreOffsets {
            return range.contains(reference) ? try window.part(at: reference) : nil
        }
        guard reference < count else { return nil }
        let group = range.lowerBound + Int(groupOffsets[reference / Self.groupSize])
        var place = try window.part(at: group)
        for _ in 0..<reference % Self.groupSize { place = try window.part(at: place.upperBound) }
        return place
    }
}
