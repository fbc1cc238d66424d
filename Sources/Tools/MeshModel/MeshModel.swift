internal import Glibc
package import MetricsModel

/// Simulates individual requests between the pods of a mesh, and scrapes the counters of their proxies.
///
/// It knows the true counts, so tests can compare Engram's numbers with them. It also feeds `engram demo`.
package struct MeshModel {
    /// The true counts of the responses that the callers of a workload have received.
    package struct Truth: Sendable {
        package var requests = 0
        package var failures = 0
        /// Attempts that reached a pod, failed and were retried.
        package var retried = 0
        /// Requests that took more than a second.
        package var slow = 0
        package var seconds = 0.0
    }

    package struct Series: Sendable {
        package let labels: Labels
        package var samples = SampleColumns()
        package var exemplars: [Exemplar] = []
    }

    /// The number of different moments within a scrape interval at which targets are scraped.
    static let phases = 4

    /// The true counts, by the index of the workload.
    package private(set) var truth: [Truth]
    private let plan: MeshPlan
    private let collection: MeshCollection
    private var random: UInt64
    private var now: Int64
    private var counters: [ProxyCounter] = []
    /// For each route, the counters of the running pods by ``ProxyCounter/Place/index``.
    private var current: [[ProxyCounter?]]
    private var generations: [Int]

    package init(
        _ plan: MeshPlan,
        _ collection: MeshCollection,
        seed: UInt64,
        startingAt start: Int64
    ) {
        (self.plan, self.collection, random, now) = (plan, collection, seed, start)
        truth = plan.workloads.map { _ in Truth() }
        generations = plan.workloads.map { _ in 0 }
        let count = ProxyCounter.Place.countPerPod * (plan.workloads.map(\.podCount).max() ?? 0)
        current = plan.routes.map { _ in Array(repeating: nil, count: count) }
    }

    /// Advances the simulation through `times`, scraping each target once per interval, and returns the new samples.
    package mutating func run(through times: some Sequence<Int64>) -> [Series] {
        for end in times {
            let start = now
            for phase in 0..<Self.phases {
                advance(to: start + (end - start) * Int64(phase + 1) / Int64(Self.phases))
                for counter in counters { counter.scrape(in: phase, at: now) }
            }
        }
        return counters.flatMap { $0.takeSeries() }
    }

    private mutating func advance(to end: Int64) {
        replacePods()
        // The request volume follows a daily cycle that peaks at 15:00 UTC.
        let volume =
            1 + 0.4 * cos(2 * .pi * (Double(now) / 86_400_000 - 15.0 / 24)) + 0.03
            * sin(Double(now) / 400_000)
        for (index, route) in plan.routes.enumerated() where now < plan.end {
            let faults = plan.faults.filter { $0.workload == route.to && $0.time.contains(now) }
            for _ in 0..<Int(route.rate * volume * Double(end - now) / 1000 + uniform()) {
                request(on: index, faults)
            }
        }
        now = end
    }

    private mutating func replacePods() {
        for (index, workload) in plan.workloads.enumerated() {
            guard case let generation = workload.rollouts.count(where: { $0 <= now }),
                generation > generations[index]
            else { continue }
            generations[index] = generation
            for counter in counters where counter.owner == index { counter.isRetired = true }
        }
    }

    private mutating func request(on index: Int, _ faults: [MeshPlan.Fault]) {
        let route = plan.routes[index]
        let (caller, callee) = (plan.workloads[route.from].proxy, plan.workloads[route.to].proxy)
        let isTCP = route.transport == .tcp
        var (response, total, retries) = (
            MeshPlan.Response.success, 0.0, caller == .sidecar ? route.retries : 0
        )
        while true {
            let pod = pod(of: route.to)
            var milliseconds = route.milliseconds * exp(uniform() + uniform() + uniform() - 1.5)
            response = .success
            for fault in faults where fault.pod ?? pod == pod && uniform() < fault.share {
                response = fault.response
                milliseconds += fault.addedMilliseconds * (0.5 + uniform())
            }
            total += milliseconds
            if callee == .ambient && !isTCP {
                count(.init(.waypoint, pod: 0, response), index, milliseconds)
            } else if callee != .absent, response != .noConnection || isTCP {
                count(.init(.destination, pod: pod, response), index, milliseconds)
            }
            guard response.isFailure, retries > 0 else { break }
            retries -= 1
            if response != .noConnection { truth[route.to].retried += 1 }
        }
        if caller == .sidecar || caller == .ambient && isTCP {
            count(.init(.source, pod: pod(of: route.from), response), index, total)
        }
        truth[route.to].requests += 1
        truth[route.to].failures += response.isFailure ? 1 : 0
        truth[route.to].slow += total > 1000 ? 1 : 0
        truth[route.to].seconds += total / 1000
    }

    /// Counts a request or connection in a proxy's counter, and creates the counter if this is its first event.
    private mutating func count(_ place: ProxyCounter.Place, _ route: Int, _ milliseconds: Double) {
        if let counter = current[route][place.index], !counter.isRetired {
            return counter.observe(milliseconds, trace: random)
        }
        let counter = ProxyCounter(
            place,
            on: plan.routes[route],
            of: plan,
            generations: generations,
            collection
        )
        counter.observe(milliseconds, trace: random)
        counters.append(counter)
        current[route][place.index] = counter
    }

    private mutating func pod(of workload: Int) -> Int {
        Int(uniform() * Double(plan.workloads[workload].podCount))
    }

    /// A number from 0 to below 1, from a linear congruential generator with Knuth's constants.
    private mutating func uniform() -> Double {
        random = random &* 6_364_136_223_846_793_005 &+ 1_442_695_040_888_963_407
        return Double(random >> 11) * 0x1p-53
    }
}
