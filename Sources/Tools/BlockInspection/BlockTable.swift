package import ClusterInterface
internal import MetricsModel

/// The output of `engram blocks list`.
package struct BlockTable: Sendable {
    private let blocks: [BlockRecord]

    package init(_ blocks: [BlockRecord]) { self.blocks = blocks }

    private static let header = [
        "TENANT", "BLOCK", "FROM", "TO", "LEVEL", "SERIES", "SAMPLES", "BYTES", "BYTES/SAMPLE",
    ]

    /// A table with a line for each block and a line of totals.
    ///
    /// Times are UTC. If any block is in the bucket, an extra column says where each block is stored.
    package var text: String {
        var rows = [Self.header]
        for block in blocks {
            rows.append([
                block.tenant.name, block.id.description, UTCTime.text(block.range.start),
                UTCTime.text(block.range.end), "\(block.level)", "\(block.seriesCount)",
                "\(block.sampleCount)", "\(block.size)",
                Self.ratio(block.size, block.sampleCount),
            ])
        }
        let samples = blocks.reduce(0) { $0 + $1.sampleCount }
        let size = blocks.reduce(0) { $0 + $1.size }
        rows.append([
            "total", blocks.count.of("block"), "", "", "", "", "\(samples)", "\(size)",
            Self.ratio(size, samples),
        ])
        if blocks.contains(where: { $0.objectKey != nil }) {
            let locations = ["IN"] + blocks.map { $0.objectKey == nil ? "database" : "bucket" }
            for (row, location) in locations.enumerated() { rows[row].append(location) }
        }
        return TextTable.text(rows, leftColumns: 4)
    }

    /// A JSON object for each block, one per line.
    ///
    /// Times are milliseconds since 1970; `end` is not part of the range. Only blocks in the bucket have `object`.
    package var json: String {
        blocks.map { block in
            "{\"tenant\":\(block.tenant.name.jsonQuoted()),\"block\":\"\(block.id)\","
                + "\"start\":\(block.range.start),\"end\":\(block.range.end),\"level\":\(block.level),"
                + "\"series\":\(block.seriesCount),\"samples\":\(block.sampleCount),\"bytes\":\(block.size)"
                + (block.objectKey.map { ",\"object\":\($0.jsonQuoted())" } ?? "") + "}\n"
        }.joined()
    }

    private static func ratio(_ size: Int, _ count: Int) -> String {
        count > 0 ? TextTable.decimal(Double(size) / Double(count)) : "-"
    }
}
