import BlockFormat
import ClusterInterface
import MetricsModel
import Testing

@testable import Querying

@Suite struct LabelAnswerCacheTests {
    private func key(
        _ number: UInt64,
        _ question: BlockLabelQuery.Question = .labelValues("pod"),
        _ matchers: [LabelMatcher] = []
    ) -> LabelAnswerCache.Lookup {
        let request = SelectRequest(tenant: .anonymous, matchers: matchers, range: .all)
        return LabelAnswerCache.Lookup(question, request, of: BlockID(high: 0, low: number))
    }

    @Test func `answers are cached by block and request until there is no room`() {
        let cache = LabelAnswerCache(limit: 14_000)
        for number in 0..<14 as Range<UInt64> {
            cache.insert((0..<10).map { "\(number)-\($0)" }, for: key(number))
        }
        #expect(cache[key(0)]?.first == "0-0")
        #expect(cache[key(13)]?.count == 10)
        #expect(cache[key(0, .labelNames)] == nil)
        for number in 14..<40 as Range<UInt64> {
            cache.insert((0..<10).map { "\(number)-\($0)" }, for: key(number))
        }
        #expect(cache[key(1)] == nil)
        #expect(cache[key(39)]?.first == "39-0")
    }

    @Test func `an answer or question with more bytes than there is room for is not kept`() {
        let cache = LabelAnswerCache(limit: 1000)
        cache.insert([String(repeating: "x", count: 1000)], for: key(1))
        #expect(cache[key(1)] == nil)
        let long = LabelMatcher(name: "a", equals: String(repeating: "x", count: 1000))
        cache.insert(["1"], for: key(1, .labelNames, [long]))
        #expect(cache[key(1, .labelNames, [long])] == nil)
    }

    @Test func `the answer of a read that was interrupted is not kept`() throws {
        let cache = LabelAnswerCache(limit: 1 << 20)
        let matcher = try LabelMatcher(name: "a", operation: .matches, value: "[0-9]")
        cache.insert([], for: key(1, .labelNames, [matcher.interruptible { true }]))
        #expect(cache[key(1, .labelNames, [matcher])] == nil)
    }

    @Test func `matchers differ by name, operation and value`() throws {
        let cache = LabelAnswerCache(limit: 1 << 20)
        let equal = LabelMatcher(name: "a", equals: "1")
        let others: [[LabelMatcher]] = [
            [], [equal, equal], [LabelMatcher(name: "b", equals: "1")],
            [LabelMatcher(name: "a", equals: "2")],
            [try LabelMatcher(name: "a", operation: .notEqual, value: "1")],
            [try LabelMatcher(name: "a", operation: .matches, value: "1")],
        ]
        cache.insert(["x"], for: key(1, .labelNames, [equal]))
        #expect(cache[key(1, .labelNames, [equal])] == ["x"])
        for matchers in others { #expect(cache[key(1, .labelNames, matchers)] == nil) }
    }
}
