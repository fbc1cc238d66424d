import MetricsModel
import PromQL
import Synchronization
import Testing

@testable import Traffic

@Suite struct FailingReadTests {
    /// Fails one read, and passes all others on.
    private final class FailingStorage: TrafficStorage {
        struct Failure: Error {}

        let base: any TrafficStorage
        let readsBeforeFailure: Atomic<Int>

        /// Every read that begins before this time fails, too.
        let earliest: Int64

        init(_ base: any TrafficStorage, failing read: Int = .max, before earliest: Int64 = .min) {
            self.earliest = earliest
            self.base = base
            readsBeforeFailure = Atomic(read)
        }

        var memory: MemoryAccount { base.memory }
        var now: Int64 { base.now }
        var isWholeTenant: Bool { true }
        var hasFailed: Bool { readsBeforeFailure.load(ordering: .relaxed) < 0 }

        private func next(_ range: TimeRange) throws -> any TrafficStorage {
            guard range.start >= earliest else { throw Failure() }
            if readsBeforeFailure.subtract(1, ordering: .relaxed).oldValue == 0 { throw Failure() }
            return base
        }

        func mayLackSamples(in range: TimeRange) -> Bool { false }
        func lossWarning(in range: TimeRange) -> String? { nil }
        func exemplars(_ matchers: [LabelMatcher], in range: TimeRange) -> [(Labels, [Exemplar])] {
            []
        }
        func giveWay() throws { try base.giveWay() }

        func removals(of selectors: [[LabelMatcher]], in range: TimeRange) async throws -> Removals
        {
            try await next(range).removals(of: selectors, in: range)
        }

        func blocks(
            with selectors: [[LabelMatcher]],
            in range: TimeRange
        ) async throws -> [(range: TimeRange, sampleCount: Int)] {
            try await next(range).blocks(with: selectors, in: range)
        }

        func hasUnflushedSamples(
            of selectors: [[LabelMatcher]],
            in range: TimeRange
        ) async throws -> Bool {
            try await next(range).hasUnflushedSamples(of: selectors, in: range)
        }

        func series(
            _ matchers: [LabelMatcher],
            in range: TimeRange,
            use: SummaryUse?,
            memory: MemoryAccount
        ) async throws -> any SeriesSource {
            try await next(range).series(matchers, in: range, use: use, memory: memory)
        }

        func values(
            of label: String,
            matching matchers: [LabelMatcher],
            in range: TimeRange
        ) async throws -> [String] {
            try await next(range).values(of: label, matching: matchers, in: range)
        }

        func seriesLabels(_ matchers: [LabelMatcher], in range: TimeRange) async throws -> [Labels]
        {
            try await next(range).seriesLabels(matchers, in: range)
        }

        func compute<Value: Sendable>(
            _ work: @escaping @Sendable (_ check: () throws -> Void) throws -> Value
        ) async throws -> Value {
            try await base.compute(work)
        }
    }

    /// - Parameter fields: The YAML fields of an objective; nil to count traffic as the service report does.
    @Test(arguments: [
        nil, "workload: shop/cart",
        #"total: istio_requests_total, bad: 'istio_requests_total{response_code="503"}'"#,
    ])
    func `no failed read goes unmentioned, and a failed lookup of the past does not stop the count`(
        fields: String?
    ) async throws {
        let node = MeshNode()
        try await node.write(
            [ServiceReportTests.steady(1)]
                + [("web-1", 280.0), ("web-2", 3)].map { pod, failures in
                    ServiceReportTests.series(["pod": pod, "response_code": "503"]) {
                        $0 < -1800 ? nil : failures
                    }
                }
        )
        let indicator = try fields.map(MeshNode.objective)?.indicator
        let slots = Slots(edges: [MeshNode.end - MeshNode.hour, MeshNode.end])
        var warnedCount = 0
        for read in 0... {
            let (doubts, hasFailed) = try await node.read { base -> (Set<ByteString>?, Bool) in
                let storage = FailingStorage(base, failing: read)
                let doubts =
                    if let indicator {
                        try? await indicator.countRecent(in: slots, from: storage).doubts
                    } else {
                        try? await TrafficCounter(storage: storage).count(
                            TrafficSelection(kind: .istio, measure: .requests),
                            in: slots
                        ).doubts
                    }
                return (doubts, storage.hasFailed)
            }
            guard hasFailed else {
                #expect(doubts == [])
                break
            }
            guard let doubts else { continue }
            #expect(doubts == [TrafficCounts.unreadPast], "\(read)")
            warnedCount += 1
        }
        #expect(warnedCount >= 3)
    }

    @Test func `a failed read of up has its own warning`() async throws {
        let node = MeshNode()
        let destination: Labels = ["pod": "cart-1", "reporter": "destination"]
        try await node.write([
            ServiceReportTests.steady(1), ServiceReportTests.steady(1, destination),
            ServiceReportTests.steady(1, destination.setting("response_code", to: "503")),
        ])
        func doubts(failing read: Int) async throws -> (all: Set<ByteString>, readCount: Int) {
            try await node.read { base in
                let storage = FailingStorage(base, failing: read)
                let counts = try await TrafficCounter(storage: storage).count(
                    TrafficSelection(kind: .istio, measure: .requests),
                    in: Slots(edges: [MeshNode.end - MeshNode.hour, MeshNode.end])
                )
                return (counts.doubts, read - storage.readsBeforeFailure.load(ordering: .relaxed))
            }
        }
        let plain = try await doubts(failing: 1000)
        #expect(plain.all == [])
        // The last read checks for deletions in the recordings, and the one before it reads `up`.
        #expect(try await doubts(failing: plain.readCount - 2).all == [IgnoredExcess.unchecked])
    }

    @Test func `a counter continues from the last month although older blocks cannot be read`()
        async throws
    {
        let node = MeshNode()
        try await node.write([
            ServiceReportTests.steady(1),
            ServiceReportTests.series(["response_code": "503"]) {
                $0 < -6000 ? 200 : $0 < -100 ? nil : 280
            },
            ServiceReportTests.series(["response_code": "503", "path": "new"]) {
                $0 < -100 ? nil : 1
            },
        ])
        let counts = try await node.read {
            try await TrafficCounter(
                storage: FailingStorage($0, before: MeshNode.end - 40 * Slots.day)
            ).count(
                TrafficSelection(kind: .istio, measure: .requests),
                in: Slots(edges: [MeshNode.end - 5 * MeshNode.minute, MeshNode.end])
            )
        }
        #expect(counts.flows.map { $0.values.sum.rounded() }.sorted() == [81, 300])
        #expect(counts.doubts == [TrafficCounts.unreadPast, HiddenResets.warning])
    }

    @Test func `the window of an alert is counted from ten minutes of samples`() async throws {
        let node = MeshNode()
        try await node.write([
            ServiceReportTests.steady(1),
            ServiceReportTests.series(["response_code": "503"]) { $0 < -100 ? nil : 280 },
        ])
        let counts = try await node.read {
            try await TrafficCounter(
                storage: FailingStorage($0, before: MeshNode.end - 10 * MeshNode.minute)
            ).count(
                TrafficSelection(kind: .istio, measure: .requests),
                in: Slots(edges: [MeshNode.end - 5 * MeshNode.minute, MeshNode.end])
            )
        }
        #expect(counts.flows.map(\.values.sum).sorted() == [280, 300])
        #expect(counts.doubts == [TrafficCounts.unreadPast])
    }
}
