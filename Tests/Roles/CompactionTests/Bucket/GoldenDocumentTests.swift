import ClusterInterface
import MetricsModel
import Testing

@testable import Compaction

/// Version 1 of `docs/reference/formats/bucket.md`; these bytes never change.
@Suite struct GoldenDocumentTests {
    private func read<Document: BucketDocument>(_ text: String) throws -> Document {
        let bytes = Array((text + "\n").utf8)
        let document = try #require(Document(bytes: bytes))
        #expect(document.bytes == bytes)
        for index in bytes.indices.dropLast() {
            var damaged = bytes
            damaged[index] ^= 1
            #expect(Document(bytes: damaged) == nil, "byte \(index)")
        }
        return document
    }

    @Test func `a description names a deletion request by its content`() throws {
        let deletion: SeriesDeletion = try read(
            #"{"version":1,"tenant":"team.a","selectors":["up{job=\"é\"}"],"start":1000,"end":2000,"requestedAt":3000,"checksum":"311dd0abecf33b15db2e36a77724ed46"}"#
        )
        let description: ObjectDescription = try read(
            #"{"version":1,"tenant":"team.a","level":2,"seenDeletions":["965d5dcabf4559b28a75a0d3e552d7e3"],"checksum":"ce87497d7b5f2772c2c7d60845c3cadf"}"#
        )
        #expect(
            deletion.selectors == [#"up{job="é"}"#]
                && deletion.range == TimeRange(start: 1000, end: 2000)
        )
        #expect(description.tenant.name == "team.a" && description.seenDeletions == [deletion.name])
    }

    @Test func `the marks of a replaced object and of the owner keep their bytes`() throws {
        let retired: RetirementMark = try read(
            #"{"version":1,"replacedBy":["a","b"],"checksum":"38fc39c064262f5fea2cde4e50302b25"}"#
        )
        let owner: OwnerMark = try read(
            #"{"version":1,"origin":"1/2","term":"t","generation":3,"count":4,"interval":5,"time":6,"formerStores":["s"],"checksum":"15e8131cb149fff6e2767624a05a9d51"}"#
        )
        #expect(retired.successors == ["a", "b"])
        #expect([owner.generation, owner.count, owner.interval, owner.time] == [3, 4, 5, 6])
    }

    @Test func `no tenant has its objects below the key of a mark`() throws {
        let keys = ObjectKeys(store: "s")
        for mark in [keys.sweepMark, keys.ownerMark] {
            let block = BlockRecord(
                BlockID(high: 0, low: 1),
                of: try TenantID(String(mark.dropFirst(2)))
            )
            #expect(!keys.key(for: block, random: 1).hasPrefix(mark + "/"))
        }
    }

    @Test func `an unconfirmed request keeps its bytes`() throws {
        let request: UnconfirmedRequest = try read(
            #"{"version":1,"tenant":"a","selectors":["up"],"start":1,"end":2,"requestedAt":3,"isUndone":true,"ownerTerm":"t","checksum":"ad2467be5f97acf6789d7184fff69f29"}"#
        )
        #expect(
            request.isUndone && request.ownerTerm == "t" && request.deletion.selectors == ["up"]
        )
    }

    @Test func `an applied retention keeps its bytes and its name`() throws {
        let applied: AppliedRetention = try read(
            #"{"version":1,"tenant":"a","policy":"7 up\n0","appliedAt":3,"checksum":"9e9c501ee3c9a797b6b3659500d32ca1"}"#
        )
        #expect(applied == AppliedRetention(tenant: try TenantID("a"), text: "7 up\n0", time: 3))
        #expect(applied.name == "f48c4e6c3b044bb6acb5d9601661442f")
    }
}
