internal import MetricsModel

/// Writes an index of version 2, one series at a time.
///
/// Like Prometheus, it omits the label indexes, because no reader uses them.
struct IndexWriter {
    /// Where a chunk is, and the times of its first and last sample.
    struct ChunkEntry {
        let minTime: Int64
        let maxTime: Int64
        let reference: UInt64
    }

    private var file = BlockFileWriter(PrometheusBlockLayout.indexFile)
    /// All label names and values, sorted; the first symbol is the empty string.
    private let symbols: [[UInt8]]
    private let numbers: [[UInt8]: Int]
    /// The series references for each label; a key has the symbol number of the name in its upper 32 bits, and that of
    /// the value in its lower 32 bits.
    ///
    /// The entry with the key 0 lists all series.
    private var postings: [UInt64: [UInt32]] = [0: []]
    private let symbolsStart: Int
    private let seriesStart: Int

    /// - Parameter series: The labels of all series that will be added.
    init(series: [Labels]) throws(BlockTooLarge) {
        var texts: Set<[UInt8]> = [[]]
        for labels in series {
            labels.visitLabels { name, value in
                texts.insert(Array(name))
                texts.insert(Array(value))
            }
        }
        symbols = texts.sorted { $0.lexicographicallyPrecedes($1) }
        numbers = Dictionary(zip(symbols, 0...)) { first, _ in first }
        file.pending.appendBigEndian(PrometheusBlockLayout.indexMagic)
        file.pending.append(2)
        symbolsStart = file.position
        var content: [UInt8] = []
        content.appendBigEndian(UInt32(clamping: symbols.count))
        for symbol in symbols { content.append(text: symbol) }
        try file.append(section: content)
        seriesStart = file.position
    }

    /// Adds a series; series must be added in the order of their labels.
    mutating func add(
        _ labels: Labels,
        _ chunks: [ChunkEntry],
        to output: PrometheusBlockWriter.Output
    ) throws {
        file.align(to: PrometheusBlockLayout.seriesAlignment)
        guard let reference = UInt32(exactly: file.position / PrometheusBlockLayout.seriesAlignment)
        else {
            throw BlockTooLarge()
        }
        postings[0, default: []].append(reference)
        var entry: [UInt8] = []
        entry.appendVarint(UInt64(labels.count))
        labels.visitLabels { name, value in
            let (name, value) = (number(of: name), number(of: value))
            entry.appendVarint(name)
            entry.appendVarint(value)
            postings[name << 32 | value, default: []].append(reference)
        }
        Self.append(chunks, to: &entry)
        file.pending.appendVarint(UInt64(entry.count))
        file.append(checked: entry)
        try file.flushIfFull(to: output)
    }

    /// Writes the postings and the table of contents.
    mutating func finish(to output: PrometheusBlockWriter.Output) throws {
        file.align(to: 4)
        let postingsStart = file.position
        var table: [UInt8] = []
        table.appendBigEndian(UInt32(clamping: postings.count))
        // Symbols are numbered in sorted order, so this sorts the postings by label name and value.
        for (pair, references) in postings.sorted(by: { $0.key < $1.key }) {
            table.appendVarint(2)
            table.append(text: symbols[Int(pair >> 32)])
            table.append(text: symbols[Int(pair & 0xffff_ffff)])
            table.appendVarint(UInt64(file.position))
            var list: [UInt8] = []
            list.appendBigEndian(UInt32(references.count))
            for reference in references { list.appendBigEndian(reference) }
            try file.append(section: list)
            try file.flushIfFull(to: output)
        }
        let tableStart = file.position
        try file.append(section: table)
        var contents: [UInt8] = []
        // The table of contents also lists the two label index sections. They are empty, so they get the same offsets
        // as the two postings sections.
        for start in [
            symbolsStart, seriesStart, postingsStart, tableStart, postingsStart, tableStart,
        ] {
            contents.appendBigEndian(UInt64(start))
        }
        file.append(checked: contents)
        try file.flush(to: output)
    }

    private func number(of text: UnsafeBufferPointer<UInt8>) -> UInt64 {
        guard let number = numbers[Array(text)] else {
            preconditionFailure("no symbol \(String(decoding: text, as: UTF8.self))")
        }
        return UInt64(number)
    }

    private static func append(_ chunks: [ChunkEntry], to entry: inout [UInt8]) {
        entry.appendVarint(UInt64(chunks.count))
        var last: ChunkEntry?
        for chunk in chunks {
            let length = UInt64(bitPattern: chunk.maxTime &- chunk.minTime)
            if let last {
                entry.appendVarint(UInt64(bitPattern: chunk.minTime &- last.maxTime))
                entry.appendVarint(length)
                entry.appendSignedVarint(Int64(bitPattern: chunk.reference &- last.reference))
            } else {
                entry.appendSignedVarint(chunk.minTime)
                entry.appendVarint(length)
                entry.appendVarint(chunk.reference)
            }
            last = chunk
        }
    }
}

extension [UInt8] {
    fileprivate mutating func append(text: [UInt8]) {
        appendVarint(UInt64(text.count))
        self += text
    }
}
