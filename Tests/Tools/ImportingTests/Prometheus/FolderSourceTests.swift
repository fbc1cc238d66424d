import Foundation
import Importing
import MetricsModel
import TestSupport
import Testing

@testable import StorageFixtures

@Suite struct FolderSourceTests {
    private let folder: ServerFolder
    private let day = SourceDay.milliseconds

    init() throws { folder = try ServerFolder() }

    private func thanos(_ labels: String, resolution: Int = 0) -> String {
        #","thanos":{"labels":{\#(labels)},"downsample":{"resolution":\#(resolution)}}"#
    }

    private func sources(_ numbers: Int...) -> String {
        #","compaction":{"sources":\#(numbers.map(MadeUpBlock.id))}"#
    }

    @Test func `files and other folders are not recognised`() throws {
        try folder.write("notes/file")
        for path in ["", "notes/file", "missing"] {
            #expect(try FolderSource(path: folder[path].path) == nil)
        }
    }

    @Test func `one block is read by day, also where its meta file has other times`() throws {
        var block = MadeUpBlock([
            .init([("__name__", "up")], [-1, 5, 2 * day].map { .init(at: $0, 1) })
        ])
        block.range = (0, 10)
        let content = try FolderContent(block.write(1, to: folder.url))
        #expect(content.description == "a block of Prometheus")
        #expect(content.days.map(\.number) == [-1, 0, 2])
        #expect(content.lines == ["up -1 5 \(2 * day)"])
    }

    @Test func `a block with impossible times is named`() throws {
        var chunk = MadeUpBlock.Chunk(at: 0, 1)
        chunk.times = .min...(.max - 1)
        try MadeUpBlock([.init([("__name__", "up")], [chunk])]).write(1, to: folder.url)
        let content = try FolderContent(folder.url)
        #expect(
            content.days.isEmpty && content.failures.first?.contains("more than 4000 days") == true
        )
    }

    @Test func `a chunk without an end ends with its block`() throws {
        var chunk = MadeUpBlock.Chunk(at: 5, 1)
        chunk.times = 5 ... .max
        var block = MadeUpBlock([.init([("__name__", "up")], [chunk])])
        block.range = (0, 10)
        let content = try FolderContent(block.write(1, to: folder.url))
        #expect(content.lines == ["up 5"] && content.days.count == 1 && content.failures == [])
    }

    @Test func `a block that is given without its meta file is a failure`() throws {
        let block = try folder.block(1, "up", [1])
        try folder.remove(MadeUpBlock.id(1) + "/meta.json")
        #expect(try FolderContent(block).failures == ["\(block.path) has no meta.json"])
    }

    @Test func `range and selectors apply, with external labels`() throws {
        try folder.block(1, "up", [1, 2, day], meta: thanos(#""zone":"a""#))
        try folder.block(2, "up", [2], meta: thanos(#""zone":"b""#))
        try folder.block(3, "down", [2], meta: thanos(#""zone":"a""#))
        let selector = [
            LabelMatcher(name: "zone", equals: "a"), LabelMatcher(name: "__name__", equals: "up"),
        ]
        let content = try FolderContent(
            folder.url,
            range: TimeRange(start: 2, end: day),
            selectors: [selector]
        )
        #expect(content.lines == [#"up{zone="a"} 2"#] && content.days.count == 1)
    }

    @Test func `what a bucket of Thanos has besides raw blocks is left out and said`() throws {
        let zone = #""zone":"a""#
        try folder.block(1, "up", [10, 19], meta: thanos(zone) + sources(1, 3))
        try folder.block(2, "aggregate", [0, 19], meta: thanos(zone, resolution: 300_000))
        for number in [3, 4] {
            try folder.block(number, "marked", [10], meta: thanos(zone))
            try folder.write(MadeUpBlock.id(number) + "/deletion-mark.json")
        }
        try folder.write(MadeUpBlock.id(5) + "/chunks/000001")
        try folder.write(MadeUpBlock.id(6) + ".tmp-for-creation/meta.json")
        try folder.write("debug/metas/" + MadeUpBlock.id(1) + ".json")
        let content = try FolderContent(folder.url)
        #expect(content.description == "a folder of Thanos, Cortex or Mimir with 5 blocks")
        #expect(content.lines == [#"up{zone="a"} 10 19"#])
        let notes = [
            "1005 is left out: it has no meta.json", "2 blocks with a deletion mark",
            "no other block has the samples of \(folder[MadeUpBlock.id(4)].path)",
            "1 downsampled block",
        ]
        #expect(content.notes.elementsEqual(notes) { $0.contains($1) }, "\(content.notes)")
        let gap =
            #"{zone="a"} from 1970-01-01T00:00:00Z to 1970-01-01T00:00:00.010Z is not imported"#
        #expect(content.failures.map { $0.contains(gap) } == [true])
    }

    @Test(arguments: ["", "blocks/"])
    func `each tenant of a bucket gets its own blocks`(prefix: String) throws {
        try folder.block(
            1,
            in: prefix + "a",
            "up",
            [1],
            meta: thanos(#""__org_id__":"a","__ingester_id__":"i1""#)
        )
        try folder.block(
            2,
            in: prefix + "a",
            "up",
            [1, 2],
            meta: thanos(#""__compactor_shard_id__":"1_of_2""#)
        )
        try folder.block(3, in: prefix + "b", "up", [3])
        try folder.block(4, in: prefix + "b", "up", [4])
        try folder.block(5, in: prefix + "gone", "up", [5])
        try folder.block(6, in: prefix + "no tenant", "up", [6])
        for file in [
            "b/markers/\(MadeUpBlock.id(4))-deletion-mark.json", "a/bucket-index.json.gz",
            "gone/markers/tenant-deletion-mark.json", "__mimir_cluster/mimir_cluster_seed.json",
        ] { try folder.write(prefix + file) }
        let content = try FolderContent(folder.url)
        #expect(content.lines == ["a up 1 2", "b up 3"])
        #expect(content.failures.map { $0.contains("no tenant is left out") } == [true])
        #expect(content.notes.contains("tenant gone is left out: it has a deletion mark"))
        #expect(try FolderContent(folder.url, tenant: "b").lines == ["b up 3"])
        #expect(try FolderContent(folder[prefix + "a"], tenant: "new").lines == ["up 1 2"])
        let error = #expect(throws: (any Error).self) {
            try FolderContent(folder.url, tenant: "new")
        }
        #expect(error.map { "\($0)".contains("has no tenant new") } == true)
    }

    @Test func `labels keep the tenants of one folder apart`() throws {
        try folder.block(1, "up", [1], meta: thanos(#""__org_id__":"a""#))
        try folder.block(2, "up", [2], meta: thanos(#""__org_id__":"b""#))
        try folder.block(3, "up", [3], meta: thanos(#""tenant_id":"c""#))
        #expect(
            try FolderContent(folder.url).lines == ["a up 1", "b up 2", #"c up{tenant_id="c"} 3"#]
        )
        #expect(try FolderContent(folder.url, tenant: "b").lines == ["b up 2"])
    }

    @Test func `the name of a data directory or a snapshot is no tenant`() throws {
        try folder.block(1, in: "lib/metrics2", "up", [1])
        try folder.write("lib/metrics2/queries.active")
        #expect(try FolderContent(folder["lib"]).lines == ["up 1"])
        try folder.block(1, in: "snapshots/20260301T120000Z-2be650b6d019eb54", "up", [2])
        #expect(try FolderContent(folder["snapshots"]).lines == ["up 2"])
        try folder.block(1, in: "snapshots/20260302T120000Z-2be650b6d019eb54", "up", [3])
        #expect(throws: (any Error).self) { try FolderSource(path: folder["snapshots"].path) }
    }

    @Test(arguments: ["meta.json", "index", "tombstones", "chunks/000001"])
    func `a damaged block is named, and the others are read`(file: String) throws {
        try folder.block(1, "lost", [1, 2, 3, 4, 5])
        try folder.block(2, "up", [1])
        try folder.write(MadeUpBlock.id(1) + "/" + file, [1, 2, 3])
        let content = try FolderContent(folder.url)
        #expect(content.lines == ["up 1"])
        #expect(content.failures.first?.contains("\(MadeUpBlock.id(1))/\(file), byte ") == true)
        #expect(content.failures.count == (file.hasPrefix("chunks") ? 4 : 1))
    }

    @Test func `blocks that their server merges meanwhile are read from the result`() throws {
        for number in 1...3 { try folder.block(number, "up", [Int64(number)]) }
        let content = try FolderContent(folder.url) {
            try folder.block(4, "up", [2, 3], meta: sources(2, 3))
            for number in 1...3 { try folder.remove(MadeUpBlock.id(number)) }
        }
        #expect(content.lines == ["up 2 3"])
        #expect(
            content.failures == ["block \(MadeUpBlock.id(1)) was removed before it could be read"]
        )
    }

    @Test func `only the versions of days with new blocks change`() throws {
        try folder.block(1, "up", [1, day])
        let before = try FolderContent(folder.url).days
        try folder.block(2, "up", [day + 1])
        let after = try FolderContent(folder.url).days
        #expect(before[0] == after[0] && before[1].version != after[1].version)
    }

    @Test func `a tenant of Thanos Receive gets only its own blocks`() throws {
        try folder.block(1, "up", [1], meta: thanos(#""tenant_id":"a""#))
        try folder.block(2, "up", [2], meta: thanos(#""tenant_id":"b""#))
        #expect(try FolderContent(folder.url, tenant: "a").lines == [#"a up{tenant_id="a"} 1"#])
    }
}
