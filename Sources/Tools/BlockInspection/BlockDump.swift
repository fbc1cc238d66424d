internal import BlockFormat
package import ClusterInterface
package import MetricsModel

/// Prints the content of blocks as text, reading page by page.
package struct BlockDump: Sendable {
    private let store: any BlockStore

    package init(store: any BlockStore) { self.store = store }

    /// The maximum number of series whose samples are in memory at the same time.
    private static let seriesPerStep = 256

    /// Prints one line of JSON for each series of the block that has samples in the range.
    package func samples(
        of block: BlockRecord,
        in range: TimeRange,
        print: (String) -> Void
    ) async throws {
        let directory = try await directory(of: block)
        let selection = BlockSelection(
            directory: directory,
            matchers: [],
            seed: TenantSeed(block.tenant)
        )
        for page in selection.neededPages {
            let labels = try await open([page], of: block, directory)
            let all = selection.series(in: labels)
            for start in stride(from: 0, to: all.count, by: Self.seriesPerStep) {
                let series = all[start..<min(start + Self.seriesPerStep, all.count)]
                var reader = try BlockSamples(directory: directory, series: series)
                reader.supply(try await open(reader.neededPages, of: block, directory))
                for one in series {
                    var samples = SampleColumns()
                    try reader.decode(one, into: &samples)
                    if let line = SeriesLine.json(one.labels, samples, in: range) { print(line) }
                }
            }
        }
    }

    /// Prints the size of each section of the block, as a table or as a line of JSON.
    package func structure(
        of block: BlockRecord,
        isJSON: Bool,
        print: (String) -> Void
    ) async throws {
        let directory = try await directory(of: block)
        var sections = directory.sectionSizes.map { ("\($0.section)", $0) }
        if let size = directory.summarySize { sections.append(("summaries", size)) }
        guard !isJSON else {
            let text = sections.map { name, section in
                "\"\(name)\":{\"pages\":\(section.pageCount),\"items\":\(section.itemCount),"
                    + "\"bytes\":\(section.storedSize),\"uncompressed\":\(section.size.map(String.init) ?? "null")}"
            }
            print(
                "{\"tenant\":\(block.tenant.name.jsonQuoted()),\"block\":\"\(block.id)\","
                    + "\"bytes\":\(block.size),\"samples\":\(block.sampleCount),"
                    + "\"series\":\(block.seriesCount),\"metrics\":\(directory.metrics.count),"
                    + "\"sections\":{\(text.joined(separator: ","))}}\n"
            )
            return
        }
        var rows = [
            ["SECTION", "PAGES", "ITEMS", "BYTES", "UNCOMPRESSED", "SHARE", "BYTES/SAMPLE"]
        ]
        for (name, section) in sections {
            let perSample = Double(section.storedSize) / Double(max(1, block.sampleCount))
            let share = Double(section.storedSize) / Double(max(1, block.size))
            rows.append([
                name, "\(section.pageCount)", "\(section.itemCount)",
                "\(section.storedSize)", section.size.map(String.init) ?? "-",
                "\(TextTable.decimal(share * 100)) %", TextTable.decimal(perSample),
            ])
        }
        print(
            "block \(block.id) of tenant \(block.tenant.name), \(UTCTime.text(block.range.start)) to "
                + "\(UTCTime.text(block.range.end)): \(directory.metrics.count) metrics, "
                + "\(block.seriesCount) series, \(block.sampleCount.of("sample")), \(block.size) bytes\n"
                + TextTable.text(rows, leftColumns: 1)
        )
    }

    private func directory(of block: BlockRecord) async throws -> BlockDirectory {
        let bytes = try await store.read(block, ranges: [block.directory])
        return try BlockDirectory(decoding: bytes.first ?? [])
    }

    private func open(
        _ pages: [NeededPage],
        of block: BlockRecord,
        _ directory: BlockDirectory
    ) async throws -> [OpenPage] {
        guard !pages.isEmpty else { return [] }
        let bytes = try await store.read(block, ranges: pages.map(\.range))
        return try zip(pages, bytes).map { try $0.open($1, directory: directory) }
    }
}
