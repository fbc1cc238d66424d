import MetricsModel
import PrometheusBlocks
import Testing

@Suite struct BlockMetaTests {
    private static func meta(_ more: String) throws(PrometheusFormatError) -> BlockMeta {
        try BlockMeta(json: Array(#"{"ulid":"A","minTime":-5,"maxTime":9\#(more)}"#.utf8))
    }

    @Test func `a file with only the required keys is a raw block of its own`() throws {
        let meta = try Self.meta(#","version":1,"thanos":null,"compaction":{"sources":null}"#)
        #expect(meta.range == TimeRange(start: -5, end: 9) && meta.sources == ["A"])
        #expect(
            !meta.hasThanosPart && !meta.isDownsampled && !meta.isDeletable && !meta.isPartOfHead
        )
    }

    @Test func `internal labels are no external labels`() throws {
        let meta = try Self.meta(
            #","version":1,"thanos":{"labels":{"zone":"b","__org_id__":"t","__compactor_shard_id__":"1_of_4"},"#
                + #""downsample":{"resolution":300000}},"compaction":{"hints":["from-out-of-order"]}"#
        )
        #expect(meta.externalLabels == ["zone": "b"])
        #expect(meta.thanosLabels.value(of: "__org_id__") == "t")
        #expect(meta.isDownsampled && meta.isPartOfHead)
    }

    @Test(arguments: [
        (#","version":2"#, #""version" is not 1"#), (",,", "this is not valid JSON"),
        (
            #","version":1,"thanos":{"labels":{"a":1}}"#,
            #""thanos.labels" is not at most 256 names with texts"#
        ),
    ])
    func `faults are named`(more: String, reason: String) {
        let error = #expect(throws: PrometheusFormatError.self) { try Self.meta(more) }
        #expect(error?.reason == reason)
    }
}
