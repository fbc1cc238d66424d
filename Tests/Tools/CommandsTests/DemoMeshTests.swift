import MeshModel
import MetricsModel
import Testing

@testable import Commands

/// The samples of `engram demo`.
@Suite struct DemoMeshTests {
    private static let (minute, day): (Int64, Int64) = (60_000, 86_400_000)
    private static let start: Int64 = 1_800_000_007_000
    private static let now: Int64 = 1_800_000_000_000
    private let mesh = DemoMesh(startedAt: start, past: 8 * day)

    @Test
    func `every five minutes of the past have two samples, and live ones follow without a gap`() {
        let times = mesh.times(through: Self.start)
        #expect(times[0] <= Self.start - 8 * Self.day + 150_000 && times.last == Self.now)
        let gaps = zip(times, times.dropFirst()).map { $1 - $0 }
        #expect(gaps.allSatisfy { 15_000...150_000 ~= $0 })
        #expect(
            mesh.times(after: Self.start, through: Self.now + 31_000) == [
                Self.now + 15_000, Self.now + 30_000,
            ]
        )
        #expect(mesh.times(after: Self.start, through: Self.now - Self.day).isEmpty)
        #expect(
            mesh.times(after: Self.start, through: Self.start + 400 * Self.day).count <= times.count
                + 1
        )
    }

    @Test func `only span metrics have exemplars, and all is labelled as made up`() {
        let mesh = DemoMesh(startedAt: Self.start, past: 30 * Self.minute)
        var model = mesh.makeModel()
        let all = model.run(through: mesh.times(through: Self.start))
        #expect(
            Set(all.map(\.labels)).count == all.count
                && all.allSatisfy { $0.labels.value(of: "mesh_id") == "made-up" }
        )
        #expect(
            Set(all.filter { !$0.exemplars.isEmpty }.map(\.labels.name)) == [
                "traces_span_metrics_duration_milliseconds_bucket"
            ]
        )
        #expect(
            all.flatMap(\.exemplars).allSatisfy {
                $0.labels.value(of: "trace_id")?.wholeMatch(of: /[0-9a-f]{32}/) != nil
            }
        )
    }
}
