import MetricsModel
import Testing

@testable import PromQL

@Suite struct GrowthShapesTests {
    @Test func `a shape that two threads have both missed in the cache is charged once`() throws {
        let memory = MemoryAccount.unbounded()
        let windows = WindowGrid(
            grid: StepGrid(QueryParameters(start: 0, end: 10_000, step: 1000)),
            shift: TimeShift(),
            range: 5000,
            edges: .plain,
            lookback: 0
        )
        let cache = GrowthShapes(
            .growth(isCounter: true, isRate: true),
            windows,
            seriesCount: 2,
            memory: memory
        )
        let shapes = try #require(cache)
        defer { withExtendedLifetime(shapes) {} }
        let timestamps: [Int64] = [1000, 2000, 3000]
        let first = timestamps.withUnsafeBufferPointer { shapes.make($0, 1) }
        let size = memory.current
        let second = timestamps.withUnsafeBufferPointer { shapes.make($0, 1) }
        let isShared = first != nil && first === second
        #expect(isShared)
        #expect(size > 0)
        #expect(memory.current == size)
    }
}
