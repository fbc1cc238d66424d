import BlockFormat
import ClusterInterface
import MetricsModel
import PromQL
import Testing

@testable import Querying

/// Checks that names and values with different bytes stay distinct, even if Unicode considers them equivalent.
@Suite struct UnicodeEquivalenceTests {
    private static let one = "caf\u{E9}"
    /// Looks the same as `one`, but sorts before it in byte order.
    private static let other = "cafe\u{301}"

    private static let querier = {
        let labels: [Labels] = [
            ["__name__": "m", one: "1", other: "1"], ["__name__": "m", one: "1", other: "2"],
            ["__name__": "m", one: "2", other: "2"],
            ["__name__": "v", "a": one, "b": "1"], ["__name__": "v", "a": other, "b": "2"],
            ["__name__": "up", "job": "j", "instance": "i"],
            ["__name__": "target_info", "job": "j", "instance": "i", one: "1", other: "2"],
            ["__name__": one, "id": "1"], ["__name__": other, "id": "2"],
        ]
        let series = labels.sorted().map {
            MemoryIngester.Series(labels: $0, samples: [(0, 1), (1000, 2)])
        }
        return Querier(FixedDirectory(ingesters: [MemoryIngester(data: [.anonymous: series])]))
    }()

    /// In the queries and the expected labels, `A` stands for `one` and `B` for `other`.
    @Test(arguments: [
        (#"sum by ("A", "B") (m)"#, [#"{B="1", A="1"}"#, #"{B="2", A="1"}"#, #"{B="2", A="2"}"#]),
        (
            #"count by ("A", "B") (m)"#,
            [#"{B="1", A="1"}"#, #"{B="2", A="1"}"#, #"{B="2", A="2"}"#]
        ),
        (#"sum without ("A", "B") (m)"#, ["{}"]),
        (#"absent(none{"A"="1", "B"="2"})"#, [#"{B="2", A="1"}"#]),
        (#"sum(up) * on () group_left ("A", "B") target_info"#, [#"{B="2", A="1"}"#]),
        (#"sum(up) * on ("A") group_left ("B") sum by ("B") (target_info)"#, [#"{B="2"}"#]),
        (#"sum without (job, instance) (info(up))"#, [#"{B="2", A="1"}"#]),
        (#"sort_by_label(v + 0, "a", "b")"#, [#"{a="B", b="2"}"#, #"{a="A", b="1"}"#]),
    ])
    func `queries tell them apart`(query: String, expected: [String]) async throws {
        guard case .vector(let elements) = try await Self.answer(query).value else {
            return #expect(Bool(false), "not a vector")
        }
        var found = elements.map { ByteString($0.labels.description) }
        if !query.hasPrefix("sort") { found.sort() }
        #expect(found == expected.map { ByteString(Self.text($0)) })
    }

    @Test func `each metric gets its own info`() async throws {
        let infos = try await Self.answer(#"rate({id!=""}[5m])"#).infos
        #expect(Set(infos.map { ByteString($0) }).count == 2, "\(infos)")
    }

    @Test func `each label is counted`() async throws {
        let counts = try await Self.querier.labelValueCounts(
            [Self.one, Self.other],
            of: TenantSet(.anonymous),
            matching: [],
            in: TimeRange(start: 0, end: 2000),
            limit: 10
        )
        #expect(counts.labels.count == 2)
    }

    @Test func `cached label values of a block belong to one name and one matcher`() {
        func key(name: String, value: String) -> LabelAnswerCache.Lookup {
            let matchers = [LabelMatcher(name: "a", equals: value)]
            let request = SelectRequest(tenant: .anonymous, matchers: matchers, range: .all)
            return LabelAnswerCache.Lookup(
                .labelValues(name),
                request,
                of: BlockID(high: 0, low: 1)
            )
        }
        let cache = LabelAnswerCache(limit: 1 << 20)
        cache.insert(["x"], for: key(name: Self.one, value: Self.one))
        #expect(cache[key(name: Self.one, value: Self.one)] == ["x"])
        #expect(cache[key(name: Self.other, value: Self.one)] == nil)
        #expect(cache[key(name: Self.one, value: Self.other)] == nil)
    }

    @Test func `each metric has its own metadata and time of use`() {
        let entries = [Self.one, Self.other].map { MetricMetadata(name: $0, kind: .gauge) }
        #expect(entries[0] != entries[1])
        #expect(MetricMetadata.merge([entries]) == [entries[1], entries[0]])
        let use = MetricUse(since: 0)
        use.record([[LabelMatcher(name: "__name__", equals: Self.one)]], of: [.anonymous], at: 1)
        use.record([[LabelMatcher(name: "__name__", equals: Self.other)]], of: [.anonymous], at: 2)
        #expect(
            use.uses(of: [.anonymous], [], check: {}).times
                == [ByteString(Self.one): 1, ByteString(Self.other): 2]
        )
    }

    @Test func `rule groups and relabelling rules differ`() {
        let keys = [Self.one, Self.other].flatMap { namespace in
            [Self.one, Self.other].map {
                RuleGroupKey(tenant: .anonymous, namespace: namespace, name: $0)
            }
        }
        #expect(Set(keys).count == 4)
        var rules = [RelabelRule(), RelabelRule()]
        (rules[0].regex, rules[1].regex) = (Self.one, Self.other)
        #expect(rules[0] != rules[1])
    }

    private static func answer(_ query: String) async throws -> QueryResult {
        var request = QueryRequest(text(query), at: 1000)
        request.features = QueryFeatures(named: ["promql-experimental-functions"])
        return try await querier.query(request)
    }

    private static func text(_ pattern: String) -> String {
        pattern.replacing("A", with: one).replacing("B", with: other)
    }
}
