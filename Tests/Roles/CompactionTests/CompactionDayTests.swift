import MetricsModel
import Testing

@testable import Compaction

@Suite struct CompactionDayTests {
    @Test func `tenants take turns by the bytes that they merge`() throws {
        let (large, small) = (try TenantID("large"), try TenantID("small"))
        func day(_ tenant: TenantID, _ number: Int64) -> CompactionDay {
            CompactionDay(tenant: tenant, containing: number * CompactionDay.milliseconds)
        }
        // The list is in reverse order: its last day is merged first.
        let days = [day(large, 3), day(large, 2), day(small, 2), day(small, 1), day(large, 1)]
        let sizes = [
            day(large, 1): 250, day(large, 2): 250, day(large, 3): 10, day(small, 1): 100,
            day(small, 2): 200,
        ]
        let order = CompactionDay.interleaved(days, sizes: sizes).reversed()
        #expect(
            Array(order) == [
                day(small, 1), day(large, 1), day(small, 2), day(large, 2), day(large, 3),
            ]
        )
    }
}
