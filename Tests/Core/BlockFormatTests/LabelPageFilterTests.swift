import MetricsModel
import TestSupport
import Testing

@testable import BlockFormat

@Suite struct LabelPageFilterTests {
    private static let seed = TenantSeed(.anonymous)

    @Test(arguments: Effort.seeds(1...4 as ClosedRange<UInt64>))
    func `pages are left out if no series in them can match`(seed: UInt64) throws {
        let block = try Self.block(pods: 9000)
        let directory = try BlockDirectory(decoding: Array(block.body[block.directory]))
        func open(_ pages: [NeededPage]) throws -> [OpenPage] {
            try pages.map { try $0.open(Array(block.body[$0.range]), directory: directory) }
        }
        let pages = directory.labelPages.map { NeededPage(page: $0) }
        try #require(pages.count > 4)
        let filters = zip(pages, try open(pages).map(LabelPageFilter.init))
        let filterOf = Dictionary(uniqueKeysWithValues: filters)

        var generator = SeededGenerator(seed: seed)
        func pod() -> String { Self.pod(Int.random(in: 0..<10_000, using: &generator)) }
        let selections: [(matchers: [LabelMatcher], isSelective: Bool)] = [
            ([LabelMatcher(name: "pod", equals: pod())], true),
            (
                [try LabelMatcher(name: "pod", operation: .matches, value: "\(pod())|\(pod())")],
                true
            ),
            (
                [
                    LabelMatcher(name: "pod", equals: pod()),
                    LabelMatcher(name: "zone", equals: "b"),
                ], true
            ),
            ([LabelMatcher(name: "zone", equals: "")], false),
            ([try LabelMatcher(name: "zone", operation: .matches, value: "|a")], false),
            ([try LabelMatcher(name: "pod", operation: .notEqual, value: pod())], false),
            ([try LabelMatcher(name: "pod", operation: .matches, value: "pod-1.*")], false),
        ]
        for (matchers, isSelective) in selections {
            var complete = BlockSelection(directory: directory, matchers: matchers, seed: Self.seed)
            var filtered = complete
            let needed = filtered.neededPages { filterOf[$0].flatMap(\.self) }
            #expect(!isSelective || needed.count <= 4, "\(matchers): \(needed.count) pages")
            complete.supply(try open(complete.neededPages))
            filtered.supply(try open(needed))
            #expect(filtered.series.map(\.labels) == complete.series.map(\.labels))

            var zones = BlockLabelQuery(
                .labelValues("zone"),
                directory: directory,
                matchers: matchers
            )
            var filteredZones = zones
            zones.supply(try open(zones.neededPages))
            filteredZones.supply(
                try open(filteredZones.neededPages { filterOf[$0].flatMap(\.self) })
            )
            #expect(filteredZones.answer == zones.answer)
        }
    }

    @Test func `pages without labels have no filter`() throws {
        let block = try Self.block(pods: 1)
        let directory = try BlockDirectory(decoding: Array(block.body[block.directory]))
        let page = NeededPage(page: try #require(directory.timestampPages.first))
        let open = try page.open(Array(block.body[page.range]), directory: directory)
        #expect(LabelPageFilter(open) == nil)
    }

    /// Two series for each pod, one of them without a zone.
    private static func block(pods: Int) throws -> EncodedBlock {
        var builder = BlockBuilder(range: TimeRange(start: 0, end: 7_200_000))
        for number in 0..<pods {
            for labels: Labels in [
                ["__name__": "requests", "pod": pod(number), "zone": number % 2 == 0 ? "a" : "b"],
                ["__name__": "errors", "pod": pod(number)],
            ] {
                builder.add(
                    labels: labels,
                    fingerprint: Fingerprint(seed: seed, labels: labels),
                    timestamps: [1000],
                    values: [1]
                )
            }
        }
        return try builder.finish()
    }

    /// Returns a long pod name, so that a few series are enough to fill a label page.
    private static func pod(_ number: Int) -> String {
        "pod-\(number)-with-a-name-as-long-as-those-of-large-deployments-\(number)"
    }
}
