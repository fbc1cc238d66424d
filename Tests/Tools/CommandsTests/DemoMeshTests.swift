import MetricsModel
import Testing

@testable import Commands

/// The samples of `engram demo`.
@Suite struct DemoMeshTests {
    private static let (minute, day): (Int64, Int64) = (60_000, 86_400_000)
    private static let start: Int64 = 1_800_000_007_000
    private static let now: Int64 = 1_800_000_000_000
    private let mesh = DemoMesh(startedAt: start, past: 8 * day)

    private func series(at times: [Int64]) -> [DemoMesh.Series] {
        DemoFlow.mesh.indices.flatMap { mesh.series(ofFlow: $0, at: times) }
    }

    /// Requests a second in the five minutes before a time, as the proxies of callers see them.
    private func rate(to workload: String, code: String? = nil, at end: Int64) -> Double {
        series(at: [end - 5 * Self.minute, end]).filter { one in
            one.labels.name == "istio_requests_total"
                && one.labels.value(of: "reporter") == "source"
                && one.labels.value(of: "destination_workload") == workload
                && (code == nil || one.labels.value(of: "response_code") == code)
        }.reduce(0) { $0 + ($1.samples.values[1] - $1.samples.values[0]) / 300 }
    }

    @Test func `a value does not depend on which other times are asked for`() {
        let times = mesh.times(after: Self.now - 3 * Self.minute, through: Self.now)
        let together = series(at: times)
        let alone = times.map { series(at: [$0]) }
        for (index, one) in together.enumerated() {
            #expect(alone.map { $0[index].samples.values[0] } == one.samples.values)
            #expect(alone.flatMap { $0[index].exemplars } == one.exemplars)
        }
    }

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

    @Test func `counters never fall, buckets add up, and all is labelled as made up`() {
        let all = series(at: mesh.times(after: Self.now - 70 * Self.minute, through: Self.now))
        #expect(Set(all.map(\.labels)).count == all.count)
        func growth(_ one: DemoMesh.Series) -> [Double] {
            zip(one.samples.values, one.samples.values.dropFirst()).map { $1 - $0 }
        }
        var requests: [Double] = []
        for (index, one) in all.enumerated() {
            #expect(one.labels.value(of: "mesh_id") == "made-up")
            #expect(growth(one).allSatisfy { $0 >= 0 }, "\(one.labels)")
            if one.labels.name == "istio_requests_total" { requests = one.samples.values }
            if one.labels.value(of: "le") == "+Inf" || one.labels.name.hasSuffix("_count") {
                #expect(one.samples.values == requests, "\(one.labels)")
            }
            guard one.labels.value(of: "le") != nil, all[index - 1].labels.name == one.labels.name
            else { continue }
            #expect(zip(growth(all[index - 1]), growth(one)).allSatisfy(<=), "\(one.labels)")
        }
    }

    @Test func `the incident hits one version most, and its callers less`() {
        let shares = [("ratings-v2", "503"), ("reviews", "500"), ("storefront", "500")].map {
            rate(to: $0, code: $1, at: Self.now) / rate(to: $0, at: Self.now)
        }
        #expect(0.27...0.33 ~= shares[0] && 0.01...0.03 ~= shares[1] && 0.002...0.005 ~= shares[2])
        #expect(rate(to: "ratings-v1", code: "503", at: Self.now) == 0)
        #expect(rate(to: "ratings-v2", code: "503", at: Self.now - 21 * Self.minute) < 0.05)
        let failed = series(at: [Self.now]).filter { $0.labels.value(of: "response_flags") == "UF" }
        #expect(
            !failed.isEmpty && failed.allSatisfy { $0.labels.value(of: "reporter") == "source" }
        )
    }

    @Test func `traffic follows the day, and a week earlier it was similar`() {
        let midnight = Self.now / Self.day * Self.day - Self.day
        #expect(
            rate(to: "catalog", at: midnight + 900 * Self.minute) > 1.5
                * rate(to: "catalog", at: midnight + 180 * Self.minute)
        )
        let ratio =
            rate(to: "catalog", at: Self.now) / rate(to: "catalog", at: Self.now - 7 * Self.day)
        #expect(0.7...1.4 ~= ratio && ratio != 1)
    }

    @Test func `exemplars have a trace and lie in their bucket`() throws {
        let all = series(at: mesh.times(after: Self.now - 20 * Self.minute, through: Self.now))
        #expect(
            all.contains { !$0.exemplars.isEmpty && $0.labels.value(of: "response_code") == "503" }
        )
        for (lower, one) in zip(all, all.dropFirst()) {
            for exemplar in one.exemplars {
                let bounds = [lower, one].map {
                    $0.labels.value(of: "le").flatMap { Double($0) } ?? 0
                }
                #expect(bounds[0] < exemplar.value && exemplar.value <= bounds[1])
                let id = try #require(exemplar.labels.value(of: "trace_id"))
                #expect(id.wholeMatch(of: /[0-9a-f]{32}/) != nil)
            }
        }
    }
}
