import ClusterInterface
import Compaction
import EmbeddedStorage
import Foundation
import MetricsModel
import PromQL
import Querying
import Synchronization
import TestSupport
import Testing

@testable import StorageFixtures

/// Compares queries and compaction with a simple model, while policies change and time passes.
@Suite(.timeLimit(.minutes(3))) struct RetentionModelTests {
    private typealias Times = [Labels: [Int64]]

    private static let (hour, day) = (DayFixture.hour, RetentionPolicy.day)
    private static let selectors = [
        #"{__name__=~"m[01]",pod!=""}"#, #"{env="prod"}"#, "m2", #"{pod=~"p[0-9]*[02468]"}"#,
    ]
    private static let tenants = TenantSet(.anonymous)

    @Test(arguments: Effort.seeds(1...3 as ClosedRange<UInt64>))
    func `queries hide at once, and compaction removes what a whole day has agreed on`(
        seed: UInt64
    ) async throws {
        let folder = FileManager.default.temporaryDirectory.appending(path: "engram-kept-\(UUID())")
        try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(at: folder) }
        try await StoreFixture.with { place in
            var random = SeededGenerator(seed: seed)
            let world = RetentionFixture(place.store, now: DayFixture.day + 12 * Self.day + 7)
            let group = try await IngesterGroup(
                count: 1,
                in: folder.path,
                store: place.store,
                now: world.now
            )
            defer { group.close() }
            for day in 0..<12 as Range<Int64> { try await world.publish(Self.series(day, &random)) }
            for (labels, times) in [3, 7, 11].flatMap({ Self.series($0, &random) })
            where !times.isEmpty {
                try await group.write(
                    labels.setting("memory", to: "\(times[0])"),
                    times.map { ($0, 1) }
                )
            }
            let querier = world.querier(group)
            let unlimited = world.querier(group) { $0.retention = .forever }
            /// Each policy with the time of its end.
            var past: [(policy: RetentionPolicy, end: Int64)] = []
            var policy = RetentionPolicy.forever
            var removedCount = 0
            for round in 0..<Effort.quick(6, thorough: 12) {
                if round == 0 || Int.random(in: 0..<4, using: &random) == 0 {
                    past.append((policy, world.now))
                    policy = Self.policy(&random)
                    world.set(policy)
                }
                try await world.publish(Self.series(.random(in: 0..<12, using: &random), &random))
                try await compare(querier, with: unlimited, policy, world)

                let before = try await world.storedTimes()
                #expect(try await world.compact().failures.isEmpty)
                let after = try await world.storedTimes()
                let recent = [policy] + past.filter { $0.end > world.now - Self.day }.map(\.policy)
                for (labels, times) in before {
                    let cutoff = recent.map { Self.cutoff(labels, $0, world.now) }.min() ?? .min
                    let left = Set(after[labels] ?? [])
                    #expect(
                        times.allSatisfy { $0 < cutoff || left.contains($0) },
                        "\(labels) lost samples"
                    )
                    #expect(
                        left.allSatisfy { ($0 / Self.day + 1) * Self.day > cutoff },
                        "\(labels) kept samples"
                    )
                    removedCount += times.count - left.count
                }
                world.advance(hours: .random(in: 1...20, using: &random))
            }
            #expect(removedCount > 0)
        }
    }

    private func compare(
        _ querier: Querier,
        with unlimited: Querier,
        _ policy: RetentionPolicy,
        _ world: RetentionFixture
    ) async throws {
        for selector in [#"{__name__!=""}"#, "m0", #"m2{env="prod"}"#] {
            let matchers = try RetentionPolicy.parse(selector)
            let all = try await world.times(in: unlimited, matching: selector)
            func kept(slack: Int64) -> Times {
                let longest = policy.longestPeriod == 0 ? .min : world.now - policy.longestPeriod
                return Dictionary(
                    uniqueKeysWithValues: all.map { labels, times in
                        let cutoff = Self.cutoff(labels, policy, world.now)
                        return (
                            labels, times.filter { $0 + (cutoff == longest ? slack : 0) >= cutoff }
                        )
                    }
                ).filter { !$0.value.isEmpty }
            }
            let expected = kept(slack: 0)
            #expect(try await world.times(in: querier, matching: selector) == expected)
            let counted = try await querier.countedLabels(
                of: Self.tenants,
                matching: matchers,
                in: .all
            )
            #expect(Set(counted) == Set(expected.keys))

            // A listing of series or labels starts at the cutoff of the longest retention period, but includes the
            // whole of a block that spans this cutoff. So a series with the longest period may still be listed if its
            // samples expired up to a day ago.
            let most = kept(slack: Self.day).keys
            func check(_ found: [String], _ texts: (Labels) -> [String]) {
                #expect(Set(found).isSuperset(of: expected.keys.flatMap(texts)), "\(selector)")
                #expect(Set(found).isSubset(of: most.flatMap(texts)), "\(selector)")
            }
            let series = try await querier.series(of: Self.tenants, matching: [matchers], in: .all)
            check(series.map { "\($0)" }) { ["\($0)"] }
            check(try await querier.labelNames(of: Self.tenants, matching: [matchers], in: .all)) {
                $0.pairs.map(\.name)
            }
            for name in ["pod", "__name__"] {
                check(
                    try await querier.labelValues(
                        name,
                        of: Self.tenants,
                        matching: [matchers],
                        in: .all
                    )
                ) {
                    [$0.value(of: name)].compactMap(\.self)
                }
            }

            func exemplars(_ querier: Querier) async throws -> [(labels: Labels, time: Int64)] {
                try await querier.exemplars(of: Self.tenants, matching: [matchers], in: .all)
                    .flatMap { one in one.exemplars.map { (one.labels, $0.timestamp) } }
            }
            let left = try await exemplars(unlimited).filter {
                $0.time >= Self.cutoff($0.labels, policy, world.now)
            }
            #expect(try await exemplars(querier).elementsEqual(left, by: ==))
            try await compareCounts(querier, selector, expected)
        }
        try await comparePreview(querier, policy, world)
    }

    /// A range query, most of which comes from the results cache.
    private func compareCounts(
        _ querier: Querier,
        _ selector: String,
        _ expected: Times
    ) async throws {
        guard selector.hasPrefix("m") else { return }
        let result = try await querier.query(
            QueryRequest(
                tenants: Self.tenants,
                text: "sum(count_over_time(\(selector)[2h]))",
                start: DayFixture.day,
                end: DayFixture.day + 12 * Self.day,
                step: 2 * Self.hour,
                features: .standard
            )
        )
        guard case .matrix(let series) = result.value else {
            throw TestSupportError("not a matrix")
        }
        #expect(Int(series.flatMap(\.values).reduce(0, +)) == expected.values.joined().count)
    }

    private func comparePreview(
        _ querier: Querier,
        _ policy: RetentionPolicy,
        _ world: RetentionFixture
    ) async throws {
        let preview = try await querier.storage.preview(
            policy,
            of: .anonymous,
            in: .all,
            at: world.now
        )
        var losses = preview.losses.map { _ in [0, 0] }
        for (labels, times) in try await world.storedTimes() {
            let rule =
                policy.rules.firstIndex { $0.matchers.allMatch(labels) } ?? policy.rules.count
            let count = times.count { $0 < Self.cutoff(labels, policy, world.now) }
            losses[rule] = [losses[rule][0] + min(1, count), losses[rule][1] + count]
        }
        #expect(preview.losses.map { [$0.seriesCount, $0.sampleCount] } == losses)
        #expect(preview.losses.allSatisfy { ($0.size > 0) == ($0.sampleCount > 0) })
    }

    private static func cutoff(_ labels: Labels, _ policy: RetentionPolicy, _ now: Int64) -> Int64 {
        let period = policy.rules.first { $0.matchers.allMatch(labels) }?.period ?? policy.period
        return period == 0 ? .min : now - period
    }

    private static func policy(_ random: inout SeededGenerator) -> RetentionPolicy {
        let periods = [0, 2, 4, 5, 7, 9, 11, 14]
        let rules = selectors.shuffled(using: &random).prefix(.random(in: 1...3, using: &random))
            .map { ($0, periods.randomElement(using: &random) ?? 0) }
        return .days(rules, others: periods.randomElement(using: &random) ?? 0)
    }

    /// Series of one day; some pods exist on this day only, and have a label of their own.
    private static func series(
        _ day: Int64,
        _ random: inout SeededGenerator
    ) -> [(labels: Labels, times: [Int64])] {
        (0..<9).map { number in
            var pairs = [("__name__", "m\(number % 3)")]
            if number >= 3 { pairs.append(("pod", "p\(number < 6 ? 0 : day)\(number)")) }
            if number >= 6 { pairs.append(("only_\(day)", "x")) }
            if number % 4 == 0 || number == 5 { pairs.append(("env", "prod")) }
            let times = (0..<Int.random(in: 0...3, using: &random)).map { _ in
                DayFixture.day + day * Self.day + .random(in: 1..<Self.day, using: &random)
            }
            return (Labels(pairs), times.sorted())
        }
    }
}
