/// The partial results of ``ShardedAggregations`` for some series shards, kept separately for each shard.
///
/// They are merged in the order of the shards, which is also the order in which an unsharded evaluation merges its
/// ``ParallelSpans``. The result is therefore bit-identical to an unsharded result.
package struct PartialAggregates: Sendable {
    /// The groups of one aggregation in one shard.
    struct Span: Sendable {
        let bytes: [UInt8]
    }

    /// The partial results of each aggregation, keyed by its position in the query; shards without series are omitted.
    var spans: [SourceRange: [Span]] = [:]

    package init() {}

    /// The total size of the encoded partial results in bytes.
    package var size: Int { spans.values.joined().reduce(0) { $0 + $1.bytes.count } }

    /// Appends the partial results of `other`, whose shards must come after those already held.
    package mutating func append(_ other: PartialAggregates) {
        spans.merge(other.spans, uniquingKeysWith: +)
    }
}

extension PartialAggregates: PartCodable {
    package func write(to writer: inout PartWriter) {
        let spans = spans.sorted { ($0.key.start, $0.key.end) < ($1.key.start, $1.key.end) }
        writer.value(spans.map(\.key))
        for (_, spans) in spans { writer.value(spans) }
    }

    package init(from reader: inout PartReader) throws(PartError) {
        for position in try reader.value() as [SourceRange] {
            spans[position] = try reader.value() as [Span]
        }
    }
}

extension PartialAggregates.Span: PartCodable {
    func write(to writer: inout PartWriter) { writer.numbers(bytes) }

    init(from reader: inout PartReader) throws(PartError) { bytes = try reader.numbers() }
}
