import BlockFormat
import ClusterInterface
import MetricsModel
import TestSupport
import Testing

@testable import Querying
@testable import Scheduling

@Suite struct PageCacheTests {
    private let page: OpenPage

    init() throws { page = try Self.labelPage(of: [["__name__": "up"]]) }

    private static func labelPage(of series: [Labels]) throws -> OpenPage {
        var builder = BlockBuilder(range: .all)
        for labels in series {
            builder.add(
                labels: labels,
                fingerprint: Fingerprint(seed: TenantSeed(.anonymous), labels: labels),
                timestamps: [1, 2, 3],
                values: [1, 2, 3]
            )
        }
        let block = try builder.finish()
        let directory = try BlockDirectory(decoding: Array(block.body[block.directory]))
        let selection = BlockSelection(
            directory: directory,
            matchers: [],
            seed: TenantSeed(.anonymous)
        )
        let needed = try #require(selection.neededPages.first)
        return try needed.open(Array(block.body[needed.range]), directory: directory)
    }

    @Test(arguments: [1, 3, 16, 100], [1, 16])
    func `the cache keeps its limit`(count: Int, shardCount: Int) {
        let cache = PageCache(limit: count * shardCount * page.size, shardCount: shardCount)
        for number in 0..<10 * count * shardCount {
            cache.insert(page, for: Self.key(number))
            cache.insert(page, for: Self.key(number))
            #expect(cache[Self.key(number)] != nil)
            #expect(cache.size <= count * shardCount * page.size)
        }
        let kept = (0..<10 * count * shardCount).count { cache[Self.key($0)] != nil }
        #expect(cache.size == kept * page.size)
        if shardCount == 1 { #expect(kept == count) }
    }

    @Test(arguments: [0, 1])
    func `a cache without room keeps nothing`(limit: Int) {
        let cache = PageCache(limit: limit)
        cache.insert(page, for: Self.key(1))
        #expect(cache[Self.key(1)] == nil)
        #expect(cache.size == 0)
    }

    @Test func `the oldest pages are evicted first`() {
        let cache = PageCache(limit: 4 * page.size, shardCount: 1)
        for number in 0..<300 {
            cache.insert(page, for: Self.key(number))
            // A hit would count as a use, so the test looks up only pages that should already have been evicted.
            for left in 0..<max(0, number - 3) where cache[Self.key(left)] != nil {
                Issue.record("\(left) is there after \(number)")
            }
        }
        #expect((296..<300).allSatisfy { cache[Self.key($0)] != nil })
    }

    @Test func `pages that are used again stay, and others are evicted`() {
        let cache = PageCache(limit: 3 * page.size, shardCount: 1)
        for number in 0..<3 { cache.insert(page, for: Self.key(number)) }
        _ = cache[Self.key(0)]
        for number in 3..<6 { cache.insert(page, for: Self.key(number)) }
        #expect(
            [0, 1, 2, 3, 4, 5].map { cache[Self.key($0)] != nil } == [
                true, false, false, false, true, true,
            ]
        )
    }

    @Test func `reading everything once does not evict pages that are used often`() {
        let cache = PageCache(limit: 100 * page.size, shardCount: 1)
        for _ in 0..<2 {
            for number in 0..<80 where cache[Self.key(number)] == nil {
                cache.insert(page, for: Self.key(number))
            }
        }
        for number in 1000..<11_000 {
            #expect(cache[Self.key(number)] == nil)
            cache.insert(page, for: Self.key(number))
        }
        #expect((0..<80).count { cache[Self.key($0)] != nil } == 80)
        #expect(cache.size == 100 * page.size)
    }

    @Test func `pages that were used long ago are evicted for new ones`() {
        let cache = PageCache(limit: 20 * page.size, shardCount: 1)
        func use(_ numbers: Range<Int>) {
            for number in numbers where cache[Self.key(number)] == nil {
                cache.insert(page, for: Self.key(number))
            }
        }
        for _ in 0..<5 { use(0..<15) }
        for _ in 0..<30 { use(100..<115) }
        #expect((100..<115).allSatisfy { cache[Self.key($0)] != nil })
        #expect(cache.size <= 20 * page.size)
    }

    @Test func `a page that is always used survives many that are used once`() {
        let cache = PageCache(limit: 4 * page.size, shardCount: 1)
        cache.insert(page, for: Self.key(-1))
        for number in 0..<1000 {
            #expect(cache[Self.key(-1)] != nil)
            cache.insert(page, for: Self.key(number))
        }
    }

    @Test func `a replaced value has its new size, and evicts others for it`() {
        var random = SeededGenerator(seed: 3)
        var shard = CacheShard<Int, Int>(limit: 100)
        var newest: [Int: (value: Int, size: Int)] = [:]
        for value in 0..<5000 {
            let key = Int.random(in: 0..<12, using: &random)
            let size = Int.random(in: 1...40, using: &random)
            _ = shard.insert(value, size: size, for: key)
            newest[key] = (value, size)
            _ = shard.use(Int.random(in: 0..<12, using: &random))
            let there = newest.filter { shard.use($0.key) == $0.value.value }
            #expect(there[key] != nil)
            #expect(shard.size <= 100 && shard.size == there.values.reduce(0) { $0 + $1.size })
        }
    }

    @Test func `pages differ by tenant, block and position`() throws {
        let cache = PageCache(limit: 1 << 20)
        cache.insert(page, for: Self.key(1))
        let block = BlockID(high: 0, low: 1)
        let other = try TenantID("other")
        #expect(cache[.init(tenant: other, block: block, offset: 1)] == nil)
        #expect(cache[.init(tenant: .anonymous, block: block, offset: 2)] == nil)
        #expect(
            cache[.init(tenant: .anonymous, block: BlockID(high: 1, low: 1), offset: 1)] == nil
        )
    }

    @Test func `several tasks can use the cache at the same time`() async {
        let cache = PageCache(limit: 64 * page.size, shardCount: 4)
        await withTaskGroup(of: Void.self) { group in
            for task in 0..<8 {
                group.addTask {
                    for number in 0..<500 {
                        let key = Self.key((number * (task + 3)) % 90)
                        if cache[key] == nil { cache.insert(page, for: key) }
                        if number % 50 == 0 { #expect(cache.size <= 64 * page.size) }
                    }
                }
            }
        }
        let kept = (0..<90).count { cache[Self.key($0)] != nil }
        #expect(cache.size == kept * page.size)
    }

    private static func key(_ number: Int) -> PageCache.Key {
        PageCache.Key(tenant: .anonymous, block: BlockID(high: 0, low: 1), offset: number)
    }

    @Test func `a page with many small tables is charged for each of them`() throws {
        let page = try Self.labelPage(
            of: (0..<100).map { ["__name__": "metric_\($0)", "job": "a", "pod": "b"] }
        )
        // Each table is an object with six arrays, and an array has a header of 32 bytes.
        #expect(page.size > 100 * 7 * 32)
    }
}
