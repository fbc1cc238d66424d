internal import JSONCoding
package import MetricsModel

/// The fields of a block's `meta.json` that a reader needs, including those that Thanos, Cortex and Mimir add.
package struct BlockMeta: Sendable, Equatable {
    /// The block's ULID.
    package let id: String
    /// The declared time range; bugs in old versions have left some samples outside it.
    package let range: TimeRange
    package let tombstoneCount: Int64
    /// The IDs of the original head blocks that this block was compacted from; its own ID if it was cut from a head.
    package let sources: [String]
    /// Whether Prometheus has marked it for removal.
    package let isDeletable: Bool
    /// Whether the block holds only part of the head's data for its time range: only out-of-order samples, or only some
    /// series.
    ///
    /// If so, the WAL may have more samples in the block's time range.
    package let isPartOfHead: Bool
    package let hasThanosPart: Bool
    /// All labels in the `thanos` section, including internal ones such as `__org_id__`.
    package let thanosLabels: Labels
    /// Whether its chunks have aggregates in place of samples.
    package let isDownsampled: Bool

    /// The maximum size of `meta.json` in bytes; each entry of ``sources`` takes about 30 bytes of the file.
    package static let maximumSize = 16 << 20

    private static let partialHints = [
        "from-out-of-order", "from-stale-series", "from-selected-series",
    ]

    package init(_ source: any ByteSource) throws(PrometheusFormatError) {
        let bytes = try source.contents(limit: Self.maximumSize)
        do {
            try self.init(json: bytes)
        } catch {
            throw error.placed(in: source.name, at: 0)
        }
    }

    package init(json bytes: [UInt8]) throws(PrometheusFormatError) {
        let json: JSON
        do {
            json = try JSONReader.read(bytes, isLenient: true)
        } catch {
            throw PrometheusFormatError("this is not valid JSON", offset: error.offset)
        }
        guard json["version"] == .integer(1) else { throw Self.invalid("version", "1") }
        guard let id = json["ulid"]?.string else { throw Self.invalid("ulid", "a text") }
        guard let start = json["minTime"]?.integer, let end = json["maxTime"]?.integer else {
            throw Self.invalid("minTime\" or \"maxTime", "a whole number")
        }
        self.id = id
        range = TimeRange(start: start, end: end)
        tombstoneCount = json["stats"]?["numTombstones"]?.integer ?? 0

        let compaction = json["compaction"]
        let listed = compaction?["sources"]?.strings ?? []
        sources = listed.isEmpty ? [id] : listed
        isDeletable = compaction?["deletable"] == .boolean(true)
        isPartOfHead = (compaction?["hints"]?.strings ?? []).contains(
            where: Self.partialHints.contains
        )

        let thanos = json["thanos"]
        hasThanosPart = !(thanos?.members ?? []).isEmpty
        isDownsampled = (thanos?["downsample"]?["resolution"]?.number ?? 0) != 0
        thanosLabels = try Self.labels(thanos?["labels"]?.members ?? [])
    }

    /// The labels that belong to all series of the block.
    ///
    /// Labels that begin with two underscores name a tenant, an ingester or a shard, and belong to no series.
    package var externalLabels: Labels {
        Labels(thanosLabels.pairs.filter { !$0.name.hasPrefix("__") }.map { ($0.name, $0.value) })
    }

    private static let maximumLabelCount = 256

    private static func labels(_ members: [JSON.Member]) throws(PrometheusFormatError) -> Labels {
        guard members.count <= maximumLabelCount,
            members.allSatisfy({ !$0.name.isEmpty && $0.value.string != nil })
        else { throw invalid("thanos.labels", "at most \(maximumLabelCount) names with texts") }
        return Labels(members.map { ($0.name, $0.value.string ?? "") })
    }

    private static func invalid(_ key: String, _ expected: String) -> PrometheusFormatError {
        PrometheusFormatError("\"\(key)\" is not \(expected)", offset: 0)
    }
}

extension JSON {
    fileprivate var integer: Int64? { if case .integer(let value) = self { value } else { nil } }
}
