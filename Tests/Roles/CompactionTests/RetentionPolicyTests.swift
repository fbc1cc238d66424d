import ClusterInterface
import MetricsModel
import Testing

@testable import Compaction

/// The decisions of retention, without a store.
@Suite struct RetentionPolicyTests {
    private static let day = RetentionPolicy.day
    private static let now = 1000 * day
    private static let (pods, prod) = (#"{__name__=~"istio_.*",pod!=""}"#, #"{env="prod"}"#)
    private static let mesh = RetentionPolicy.days([(prod, 0), (pods, 14)], others: 400)

    @Test(
        arguments: [
            (["__name__": "istio_requests_total", "pod": "a"], 14),
            (["__name__": "istio_requests_total", "pod": "a", "env": "prod"], nil),
            (["__name__": "istio_requests_total"], 400),
            (["__name__": "workload:istio_requests:rate5m", "pod": "a"], 400),
        ] as [(Labels, Int64?)]
    )
    func `the first rule that matches decides`(labels: Labels, days: Int64?) {
        let expected = days.map { Self.now - $0 * Self.day } ?? .min
        #expect(Self.mesh.cutoffs(at: Self.now).time(of: labels) == expected)
    }

    @Test(
        arguments: [
            ("istio_requests_total", 14, true), ("istio_requests_total", 13, false),
            ("up", 100, false), (#"{__name__=~"up|load"}"#, 100, false), (#"{job="a"}"#, 100, true),
            (#"istio_x{pod=""}"#, 100, false), (#"{__name__=~"up|istio_x"}"#, 100, true),
        ] as [(String, Int64, Bool)]
    )
    func `queries of recent times and of other series have no cutoffs`(
        selector: String,
        days: Int64,
        hasCutoffs: Bool
    ) throws {
        let retention = Retention(
            policy: { _ in .days([(Self.pods, 14)], others: 400) },
            now: { Self.now }
        )
        let cutoffs = retention.cutoffs(
            of: .anonymous,
            matching: try RetentionPolicy.parse(selector),
            from: Self.now - days * Self.day - 1
        )
        #expect((cutoffs != nil) == hasCutoffs)
    }

    @Test(
        arguments: [
            (.days(others: 30), .days(others: 14), true),
            (.days(others: 14), .days(others: 30), false),
            (.days(others: 0), .days(others: 36_500), true),
            (.days(others: 30), .days([(prod, 90)], others: 30), false),
            (.days(others: 30), .days([(pods, 14)], others: 30), true),
            (.days([(prod, 90)], others: 30), .days(others: 30), true),
            (.days([(pods, 14)], others: 30), .days(others: 30), false),
            (.days([(pods, 14)], others: 30), .days([(pods, 20)], others: 30), false),
            (.days([(pods, 14)], others: 400), mesh, false),
            (mesh, .days([(pods, 14), (prod, 0)], others: 400), true),
            (mesh, mesh, false),
        ] as [(RetentionPolicy, RetentionPolicy, Bool)]
    )
    func `only a change that may remove more waits`(
        old: RetentionPolicy,
        new: RetentionPolicy,
        waits: Bool
    ) throws {
        func history(
            _ last: RetentionHistory?,
            _ policy: RetentionPolicy,
            day: Int64
        ) -> RetentionHistory {
            RetentionHistory(entries: last?.entries ?? [], now: day * Self.day).recording(policy)
        }
        let settled = history(history(nil, old, day: 1), old, day: 2)
        // Nothing was recorded between day 2 and day 9. The delay still counts from the change on day 9.
        let changed = history(settled, new, day: 9)
        let earlier = try changed.holdingBack(new, parse: RetentionPolicy.parse)
        #expect(earlier.map(\.until) == (waits ? [10 * Self.day] : []))
        #expect(earlier.map(\.policy.text) == (waits ? [old.text] : []))
        #expect(history(changed, new, day: 10).entries.count == 1)
    }

    @Test func `compactors with different policies hold each other back for ever`() throws {
        let (short, long) = (RetentionPolicy.days(others: 7), RetentionPolicy.days(others: 90))
        var entries: [RetentionHistory.Entry] = []
        for hour in 0..<100 as Range<Int64> {
            let history = RetentionHistory(entries: entries, now: hour * 3_600_000)
                .recording(long).recording(short)
            entries = history.entries
            #expect(
                try history.holdingBack(short, parse: RetentionPolicy.parse).last?.policy.period
                    == long.period
            )
        }
        #expect(entries.count == 2)
    }

    @Test func `many changes are remembered as one that keeps everything`() {
        var history = RetentionHistory(entries: [.init(text: "5")], now: Self.now)
        for days in 1...40 {
            history = history.recording(.days(others: days))
        }
        #expect(history.entries.count <= 16)
        #expect(history.entries.first == .init(text: "0", replacedAt: Self.now))
    }

    @Test(arguments: ["", "x", "-1", "5 {a=\"b\"}", "5\n7", "5 {\n7"])
    func `a damaged policy in the store is an error`(text: String) {
        #expect(throws: (any Error).self) {
            try RetentionPolicy(text: text, parse: RetentionPolicy.parse)
        }
    }

    @Test(
        arguments: [
            ([.days(others: 0)], nil, []),
            ([.days(others: 30)], 30, []),
            ([.days([(pods, 14)], others: 400)], 400, [14]),
            ([.days([(prod, 400)], others: 14)], 400, [14]),
            ([mesh], nil, [400, 14]),
            ([mesh, .days(others: 0)], nil, []),
            ([.days([(pods, 14)], others: 400), .days(others: 100)], 400, [100]),
        ] as [([RetentionPolicy], Int64?, [Int64])]
    )
    func `blocks are retired after the longest period, and written again after the others`(
        policies: [RetentionPolicy],
        retired: Int64?,
        steps: [Int64]
    ) {
        let plan = RetentionPlan(policies: policies, now: Self.now)
        #expect(plan.retiredEnd == retired.map { Self.now - $0 * Self.day } ?? .min)
        #expect(plan.steps.map { (Self.now - $0.range.end) / Self.day } == steps)
    }

    @Test func `the mark of a block stays when periods change or later rules come`() {
        func digest(_ policy: RetentionPolicy) -> Int64 {
            policy.cutoffs(at: Self.now).expired(before: Self.now - 20 * Self.day).digest
        }
        let first = digest(.days([(Self.pods, 14)], others: 400))
        #expect(digest(.days([(Self.pods, 7), (Self.prod, 30)], others: 0)) == first)
        #expect(digest(.days([(Self.pods, 14), (Self.prod, 7)], others: 400)) != first)
        #expect(digest(.days([(Self.pods, 30)], others: 400)) == 0)
    }
}
