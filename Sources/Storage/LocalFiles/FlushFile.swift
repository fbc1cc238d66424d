internal import ClusterInterface
internal import MetricsModel

/// Encodes and decodes the files in a ``FlushDirectory``; see `docs/reference/formats/flushed.md`.
enum FlushFile {
    /// The error for a file that is damaged or has another format version.
    struct Damage: Error, CustomStringConvertible {
        let offset: Int
        /// The file's format version if it is newer than this release can read; otherwise nil.
        var newerVersion: UInt8?

        var description: String { "a file of flushed blocks is damaged at offset \(offset)" }
    }

    /// The number of bytes at the start of a block's file that are enough to decode its `BlockRecord`.
    static let maximumRecordSize = 4096

    /// The first bytes of a block's file ("EGKB") and of the notes file ("EGKN"), each followed by the format version.
    private static let blockStart: [UInt8] = [0x45, 0x47, 0x4B, 0x42, 1]
    private static let notesStart: [UInt8] = [0x45, 0x47, 0x4B, 0x4E, 1]

    // MARK: Blocks

    /// Encodes the part of a block's file that precedes the body.
    static func head(of block: NewBlock) -> [UInt8] {
        let record = block.record
        var first = Writer()
        first.add(record.tenant.name)
        first.add(Int64(bitPattern: record.id.high), Int64(bitPattern: record.id.low))
        first.add(record.range.start, record.range.end)
        first.add(record.level, record.seriesCount, record.sampleCount, record.size)
        first.add(record.directory.lowerBound, record.directory.upperBound)
        var second = Writer()
        second.add(block.deletionsSeen ?? 0, checksum(block.body[...]))
        second.add(block.metrics.count)
        for metric in block.metrics {
            second.add(metric.name)
            second.add(metric.seriesCount, metric.sampleCount)
        }
        return blockStart + first.section + second.section
    }

    /// - Parameter bytes: The contents of a block's file; its first ``maximumRecordSize`` bytes are enough.
    static func record(_ bytes: [UInt8]) throws(Damage) -> BlockRecord {
        var file = try Reader(bytes, after: blockStart)
        return try record(&file)
    }

    static func block(_ bytes: [UInt8]) throws(Damage) -> NewBlock {
        var file = try Reader(bytes, after: blockStart)
        let record = try record(&file)
        var second = try file.section()
        let (seen, sum) = (try second.number(), try second.number())
        let metrics = try second.list { row throws(Damage) in
            MetricSummary(
                name: try row.text(),
                seriesCount: try row.count(),
                sampleCount: try row.count()
            )
        }
        guard file.rest.count == record.size, checksum(file.rest) == sum else { throw file.damage }
        return NewBlock(
            record: record,
            metrics: metrics,
            body: Array(file.rest),
            deletionsSeen: seen
        )
    }

    private static func record(_ file: inout Reader) throws(Damage) -> BlockRecord {
        var first = try file.section()
        guard let tenant = try first.tenant() else { throw first.damage }
        let id = BlockID(
            high: UInt64(bitPattern: try first.number()),
            low: UInt64(bitPattern: try first.number())
        )
        let range = try first.range()
        let (level, series) = (try first.count(), try first.count())
        let (samples, size) = (try first.count(), try first.count())
        let (start, end) = (try first.count(), try first.count())
        guard start <= end, end <= size else { throw first.damage }
        return BlockRecord(
            tenant: tenant,
            id: id,
            range: range,
            level: level,
            seriesCount: series,
            sampleCount: samples,
            size: size,
            directory: start..<end
        )
    }

    // MARK: Notes

    static func bytes(of notes: FlushNotes) -> [UInt8] {
        var out = Writer()
        out.add(notes.known ?? StoreMark(term: "", progress: 0))
        out.add(notes.completeSince ?? -1)
        out.add(notes.receipts.count)
        for receipt in notes.receipts {
            out.add(Int(clamping: receipt.through))
            out.add(receipt.mark)
        }
        out.add(notes.traces.count)
        for trace in notes.traces {
            out.add(trace.firstProgress)
            out.add(trace.mark)
            out.add(trace.losses.count)
            for loss in trace.losses {
                out.add(loss.tenant?.name ?? "")
                out.add(loss.range.start, loss.range.end)
            }
        }
        out.add(notes.deletions.count)
        for deletion in notes.deletions {
            out.add(deletion.tenant.name)
            out.add(deletion.number, deletion.range.start, deletion.range.end, deletion.requestedAt)
            out.add(deletion.selectors.count)
            for selector in deletion.selectors { out.add(selector) }
        }
        return notesStart + out.section
    }

    static func notes(_ bytes: [UInt8]) throws(Damage) -> FlushNotes {
        var file = try Reader(bytes, after: notesStart)
        var all = try file.section()
        var notes = FlushNotes()
        let (known, since) = (try all.mark(), try all.number())
        notes.known = known.term.isEmpty ? nil : known
        notes.completeSince = since < 0 ? nil : since
        notes.receipts = try all.list { row throws(Damage) in
            FlushNotes.Receipt(through: UInt64(try row.count()), mark: try row.mark())
        }
        notes.traces = try all.list { row throws(Damage) in
            FlushNotes.Trace(
                firstProgress: try row.number(),
                mark: try row.mark(),
                losses: try row.list { row throws(Damage) in
                    DataLoss(
                        tenant: try row.tenant(),
                        range: try row.range(),
                        cause: .databaseWentBack
                    )
                }
            )
        }
        notes.deletions = try all.list { row throws(Damage) in
            guard let tenant = try row.tenant() else { throw row.damage }
            let (number, range, time) = (try row.number(), try row.range(), try row.number())
            return SeriesDeletion(
                tenant: tenant,
                number: number,
                selectors: try row.list { row throws(Damage) in try row.text() },
                range: range,
                requestedAt: time
            )
        }
        return notes
    }

    // MARK: Fields

    private static func checksum(_ bytes: ArraySlice<UInt8>) -> Int64 {
        let hash = bytes.withUnsafeBytes { Fingerprint(seed: TenantSeed(.anonymous), key: $0) }
        return Int64(bitPattern: hash.low)
    }

    private struct Writer {
        private var bytes: [UInt8] = []

        /// The fields added so far, prefixed with their size and checksum.
        var section: [UInt8] {
            var head = Writer()
            head.add(Int64(bytes.count), checksum(bytes[...]))
            return head.bytes + bytes
        }

        mutating func add<Number: SignedInteger>(_ numbers: Number...) {
            for number in numbers {
                withUnsafeBytes(of: Int64(number).littleEndian) { bytes += $0 }
            }
        }

        mutating func add(_ text: String) {
            add(text.utf8.count)
            bytes += text.utf8
        }

        mutating func add(_ mark: StoreMark) {
            add(mark.term)
            add(mark.progress)
        }
    }

    private struct Reader {
        private(set) var rest: ArraySlice<UInt8>

        init(_ bytes: [UInt8], after start: [UInt8]) throws(Damage) {
            let offset = start.count - 1
            guard bytes.count > offset, bytes.starts(with: start[..<offset]) else {
                throw Damage(offset: 0)
            }
            let (version, known) = (bytes[offset], start[offset])
            guard version == known else {
                throw Damage(offset: offset, newerVersion: version > known ? version : nil)
            }
            rest = bytes.dropFirst(start.count)
        }

        var damage: Damage { Damage(offset: rest.startIndex) }

        mutating func section() throws(Damage) -> Reader {
            let (size, sum) = (try count(), try number())
            var section = self
            section.rest = try take(size)
            guard checksum(section.rest) == sum else { throw section.damage }
            return section
        }

        mutating func number() throws(Damage) -> Int64 {
            try take(8).reversed().reduce(0) { $0 << 8 | Int64($1) }
        }

        mutating func count() throws(Damage) -> Int {
            let number = try number()
            guard number >= 0 else { throw damage }
            return Int(number)
        }

        mutating func text() throws(Damage) -> String {
            String(decoding: try take(try count()), as: UTF8.self)
        }

        /// Reads a tenant name; nil if the name is empty.
        mutating func tenant() throws(Damage) -> TenantID? {
            let name = try text()
            guard !name.isEmpty else { return nil }
            guard let tenant = try? TenantID(name) else { throw damage }
            return tenant
        }

        mutating func range() throws(Damage) -> TimeRange {
            TimeRange(start: try number(), end: try number())
        }

        mutating func mark() throws(Damage) -> StoreMark {
            StoreMark(term: try text(), progress: try number())
        }

        mutating func list<Element>(
            _ read: (inout Reader) throws(Damage) -> Element
        ) throws(Damage) -> [Element] {
            var elements: [Element] = []
            for _ in 0..<(try count()) { elements.append(try read(&self)) }
            return elements
        }

        private mutating func take(_ size: Int) throws(Damage) -> ArraySlice<UInt8> {
            guard size <= rest.count else { throw damage }
            defer { rest = rest.dropFirst(size) }
            return rest.prefix(size)
        }
    }
}
