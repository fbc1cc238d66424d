package import Foundation

/// The files of a Prometheus block, which may contain data that no correct writer produces.
package struct MadeUpBlock {
    package struct Chunk {
        package var times: ClosedRange<Int64>
        package var encoding: UInt8
        package var bytes: [UInt8]

        package init(times: ClosedRange<Int64>, encoding: UInt8, bytes: [UInt8]) {
            self.times = times
            self.encoding = encoding
            self.bytes = bytes
        }

        /// One float, in the encoding XOR.
        package init(at time: Int64, _ value: Double) {
            let bytes = PrometheusBytes.make {
                $0.fixed(UInt16(1))
                $0.signed(time)
                $0.fixed(value.bitPattern)
            }
            self.init(times: time...time, encoding: 1, bytes: bytes)
        }
    }

    package struct Series {
        package var labels: [(String, String)]
        package var chunks: [Chunk]
        package var deleted: [ClosedRange<Int64>]

        package init(
            _ labels: [(String, String)],
            _ chunks: [Chunk],
            deleted: [ClosedRange<Int64>] = []
        ) {
            self.labels = labels
            self.chunks = chunks
            self.deleted = deleted
        }
    }

    package var index: [UInt8]
    package var chunkFiles: [[UInt8]] = []
    package var tombstones: [UInt8]
    /// From the first sample to the millisecond after the last.
    package var range: (start: Int64, end: Int64)

    /// - Parameter seriesPerFile: How many series have their chunks in one file.
    package init(_ series: [Series], version: UInt8 = 2, seriesPerFile: Int = .max) {
        var index = PrometheusBytes()
        index.fixed(UInt32(0xBAAA_D700))
        index.fixed(version)
        let symbols = Self.writeSymbols(of: series, version: version, to: &index)
        var references: [UInt32] = []
        var deletions = PrometheusBytes()
        for (number, series) in series.enumerated() {
            if number % seriesPerFile == 0 {
                chunkFiles.append([0x85, 0xBD, 0x40, 0xDD, 1, 0, 0, 0])
            }
            var entry = PrometheusBytes()
            entry.unsigned(series.labels.count)
            for (name, value) in series.labels {
                for text in [name, value] { entry.unsigned(symbols[text] ?? 0) }
            }
            Self.write(series.chunks, to: &entry, files: &chunkFiles)
            while version > 1, index.bytes.count % 16 != 0 { index.bytes.append(0) }
            references.append(UInt32(index.bytes.count / (version > 1 ? 16 : 1)))
            index.unsigned(entry.bytes.count)
            index.checked(entry.bytes)
            for times in series.deleted {
                deletions.unsigned(references[number])
                deletions.signed(times.lowerBound)
                deletions.signed(times.upperBound)
            }
        }
        Self.writeEnd(references: references, to: &index)
        self.index = index.bytes
        tombstones =
            [0x01, 0x30, 0xBA, 0x30, 1] + PrometheusBytes.make { $0.checked(deletions.bytes) }
        let times = series.flatMap(\.chunks).map(\.times)
        range = (times.map(\.lowerBound).min() ?? 0, (times.map(\.upperBound).max() ?? 0) &+ 1)
    }

    /// A block ULID derived from a number.
    package static func id(_ number: Int) -> String { "01HZZZZZZZZZZZZZZZZZZZ\(1000 + number)" }

    /// Writes the block into a subfolder of `parent`, and returns that subfolder.
    ///
    /// - Parameter meta: More members of `meta.json`, each with a comma in front.
    @discardableResult
    package func write(_ number: Int, to parent: URL, meta: String = "") throws -> URL {
        let folder = parent.appending(path: Self.id(number))
        let chunks = folder.appending(path: "chunks")
        try FileManager.default.createDirectory(at: chunks, withIntermediateDirectories: true)
        for (number, bytes) in chunkFiles.enumerated() {
            try Data(bytes).write(to: chunks.appending(path: "00000\(number + 1)"))
        }
        try Data(index).write(to: folder.appending(path: "index"))
        try Data(tombstones).write(to: folder.appending(path: "tombstones"))
        let json = """
            {"version":1,"ulid":"\(Self.id(number))","minTime":\(range.start),"maxTime":\(range.end)\(meta)}
            """
        try Data(json.utf8).write(to: folder.appending(path: "meta.json"))
        return folder
    }

    /// - Returns: The reference of each symbol.
    private static func writeSymbols(
        of series: [Series],
        version: UInt8,
        to index: inout PrometheusBytes
    ) -> [String: Int] {
        let texts = Set(series.flatMap(\.labels).flatMap { [$0, $1] }).sorted()
        var references: [String: Int] = [:]
        let start = index.bytes.count + 4
        _ = index.section { section in
            section.fixed(UInt32(texts.count))
            for (number, text) in texts.enumerated() {
                references[text] = version == 1 ? start + section.bytes.count : number
                section.text(text)
            }
        }
        return references
    }

    private static func write(
        _ chunks: [Chunk],
        to entry: inout PrometheusBytes,
        files: inout [[UInt8]]
    ) {
        entry.unsigned(chunks.count)
        var previous: (end: Int64, reference: Int64)?
        for chunk in chunks {
            let reference = Int64((files.count - 1) << 32 | files[files.count - 1].count)
            files[files.count - 1] += PrometheusBytes.make {
                $0.unsigned(chunk.bytes.count)
                $0.checked([chunk.encoding] + chunk.bytes)
            }
            let (start, end) = (chunk.times.lowerBound, chunk.times.upperBound)
            if let previous { entry.unsigned(start &- previous.end) } else { entry.signed(start) }
            entry.unsigned(end &- start)
            if let previous {
                entry.signed(reference - previous.reference)
            } else {
                entry.unsigned(reference)
            }
            previous = (end, reference)
        }
    }

    /// Writes the list of all series, the table of postings and the table of contents.
    private static func writeEnd(references: [UInt32], to index: inout PrometheusBytes) {
        let list = index.section { section in
            for number in [UInt32(references.count)] + references { section.fixed(number) }
        }
        let table = index.section { section in
            section.fixed(UInt32(1))
            section.bytes += [2, 0, 0]
            section.unsigned(list)
        }
        index.checked(
            PrometheusBytes.make { for offset in [5, 0, 0, 0, list, table] { $0.fixed(offset) } }
        )
    }
}
