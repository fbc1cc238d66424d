import ClusterInterface
import MetricsModel
import Querying
import Testing
import Traffic

@Suite struct LossWarningTests {
    private let store = LossCopyTests.Store()

    /// Evaluates an objective with a period of 30 days on the given day, and returns its warning.
    private func warning(onDay day: Int64, doubt: String? = nil) async throws -> String? {
        let copy = LossCopy(
            store: store,
            maximumAge: 100,
            revision: { 0 },
            doubt: { doubt },
            uptime: { 0 }
        )
        let ingester = MemoryIngester(data: [.anonymous: []])
        let querier = Querier(FixedDirectory(ingesters: [ingester])) { $0.losses = copy }
        let rules = TenantQuerier(querier: querier, limits: LimitsTable())
        let indicator = try Indicator(histogram: "t_bucket", atMost: 1, by: [])
        let objective = Objective(name: "o", target: 99, indicator: indicator)
        let time = day * 86_400_000
        let sample = try await rules.readTraffic(of: .anonymous, at: time, for: "o") { storage in
            try await ObjectiveSample(of: objective, in: "n", at: time, after: nil, from: storage)
        }
        return sample.warning
    }

    @Test func `an objective has a warning only while a loss is in its period`() async throws {
        let start: Int64 = 100 * 86_400_000
        let range = TimeRange(start: start, end: start + 1000)
        store.record(DataLoss(tenant: .anonymous, range: range, cause: .databaseWentBack))
        let (during, later) = (try await warning(onDay: 120), try await warning(onDay: 140))
        #expect(during?.hasPrefix("data loss 0") == true)
        #expect(later == nil)
    }

    @Test func `a doubt about the database reaches an objective in any wording`() async throws {
        let found = try await warning(onDay: 120, doubt: "any words")
        #expect(found == "the result may be incomplete: any words")
    }
}
