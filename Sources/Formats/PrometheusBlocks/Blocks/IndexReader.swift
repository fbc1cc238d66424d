package import MetricsModel

/// Reads the series of a block's index piece by piece, and verifies each part before using it.
///
/// Of the postings lists, the reader uses only the list of all series.
package final class IndexReader {
    package let seriesCount: Int
    private let source: any ByteSource
    private let version: UInt8
    private let symbolsOffset: Int
    /// The offset of the first reference in the list of all series.
    private let referencesOffset: Int
    private let references: SourceWindow
    private let entries: SourceWindow
    private var symbols: IndexSymbols?
    private var builder = SeriesKeyBuilder()

    package init(_ source: any ByteSource) throws(PrometheusFormatError) {
        self.source = source
        references = SourceWindow(source)
        entries = SourceWindow(source, readAhead: 64 << 10)
        version = try entries.version(afterMagic: PrometheusBlockLayout.indexMagic, known: 1...3)

        let toc = max(0, source.size - PrometheusBlockLayout.tocSize)
        try entries.verify(
            toc..<toc + PrometheusBlockLayout.tocSize - 4,
            of: "the table of contents"
        )
        // The table of contents has six offsets: the symbols come first, and the postings table last.
        symbolsOffset = try Self.offset(at: toc, in: entries)
        let table = try Self.offset(at: toc + 5 * 8, in: entries)
        guard let list = try Self.listOfAllSeries(table: table, in: entries) else {
            (seriesCount, referencesOffset) = (0, 0)
            return
        }
        let postings = try entries.section(at: list, "the list of series")
        seriesCount = Int(try entries.uint32(at: postings.lowerBound))
        referencesOffset = postings.lowerBound + 4
        guard postings.count == 4 + 4 * seriesCount else {
            throw source.failure("the list does not have \(seriesCount) series", at: list)
        }
    }

    /// Reads the entry of a series; after an error, the other entries can still be read.
    ///
    /// - Parameter number: The position of the series in the index, below ``seriesCount``. Reading is fastest in
    ///   ascending order.
    package func read(_ number: Int, into series: inout IndexedSeries) throws(PrometheusFormatError)
    {
        series.reference = try references.uint32(at: referencesOffset + 4 * number)
        series.offset =
            Int(series.reference) * (version == 1 ? 1 : PrometheusBlockLayout.seriesAlignment)
        let entry = try entries.part(at: series.offset)
        try entries.verify(entry, of: "a series")
        try entries.fields(at: entry.lowerBound, count: entry.count) {
            reader throws(PrometheusFormatError) in try series.read(from: &reader)
        }
    }

    /// Returns the symbol table, which is read and verified on the first call.
    @discardableResult
    func loadSymbols() throws(PrometheusFormatError) -> IndexSymbols {
        if let symbols { return symbols }
        let loaded = try IndexSymbols(source, at: symbolsOffset, version: version)
        symbols = loaded
        return loaded
    }

    package func labels(of series: IndexedSeries) throws(PrometheusFormatError) -> Labels {
        let symbols = try loadSymbols()
        do {
            builder.begin()
            for (name, value) in series.labels {
                try symbols.addLabel(name: name, value: value, to: &builder, offset: series.offset)
            }
            return try builder.finish(offset: series.offset)
        } catch {
            throw error.placed(in: source.name, at: 0)
        }
    }

    private static func offset(
        at place: Int,
        in window: SourceWindow
    ) throws(PrometheusFormatError) -> Int {
        try window.fields(at: place, count: 8) { reader throws(PrometheusFormatError) in
            Int(clamping: try reader.bigEndian(UInt64.self))
        }
    }

    /// The offset of the postings list of the empty label; nil if the index has no series.
    ///
    /// That list contains all series. It is the first entry of the postings table, except in version 1 of the index.
    private static func listOfAllSeries(
        table offset: Int,
        in window: SourceWindow
    ) throws(PrometheusFormatError) -> Int? {
        let table = try window.section(at: offset, "the table of postings")
        var next = table.lowerBound + 4
        guard next < table.upperBound else { return nil }
        while next < table.upperBound {
            // Skip the entry's string count, which is always two (name and value).
            _ = try window.varint(at: &next)
            let name = try window.part(at: next)
            let value = try window.part(at: name.upperBound)
            next = value.upperBound
            let postings = try window.varint(at: &next)
            if name.isEmpty, value.isEmpty { return Int(clamping: postings) }
        }
        throw window.source.failure("the list of all series is missing", at: offset)
    }
}
