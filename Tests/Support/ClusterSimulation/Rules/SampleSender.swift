internal import ClusterInterface
internal import Distribution
internal import MetricsModel
internal import TestSupport

/// A Prometheus of one tenant: it takes samples all the time, and sends them in order when it can.
///
/// The metric `load` is 1 or 0 for each instance, and the value of the metric `clock` is the time of the scrape. Times
/// are milliseconds since the Unix epoch.
///
/// Sendable because only the thread of the simulation uses it; see ``Simulator``.
final class SampleSender: @unchecked Sendable {
    static let scrapeInterval: Int64 = 5000
    /// How old the newest sample may be while nothing fails.
    static let longestLag: Int64 = 15_000
    /// The maximum number of scrapes in one request; it is small, so that a backlog takes several requests.
    private static let requestSize = 20

    let tenant: TenantID
    /// If false, every `load` goes back to 0.
    var isChanging = false
    /// Whether it cannot reach the cluster.
    var isAway = false
    /// For each instance, the times in which its `load` is 1; the last may end at `Int64.max`.
    private(set) var episodes: [[Range<Int64>]] = RuleWorkload.instances.map { _ in [] }
    private var backlog: [Int64] = []
    private let cluster: SimulatedCluster
    private let process: SimulatedProcess

    init(of tenant: TenantID, in cluster: SimulatedCluster) {
        self.tenant = tenant
        self.cluster = cluster
        process = SimulatedProcess("sender-\(tenant.name)", clockError: 0, in: cluster.simulator)
    }

    var hasBacklog: Bool { backlog.count > 1 }
    /// The time of the oldest scrape that is not stored.
    var oldestUnsent: Int64? { backlog.first }

    func start() {
        process.repeatedly(every: Self.scrapeInterval...Self.scrapeInterval) { [self] in scrape() }
        process.repeatedly(every: 500...1000) { [self] in
            guard !isAway, !backlog.isEmpty, await !send() else { return }
            try? await process.sleep(process.simulator.chance.seconds(1...25))
        }
    }

    private func scrape() {
        let now = process.wallClock
        backlog.append(now)
        for instance in episodes.indices {
            let open = episodes[instance].last.flatMap { $0.upperBound == .max ? $0 : nil }
            if let open, !isChanging || process.simulator.chance.happens(instance == 0 ? 8 : 50) {
                episodes[instance][episodes[instance].count - 1] = open.lowerBound..<now
                process.note("load of \(instance) is 0")
            } else if open == nil, isChanging, process.simulator.chance.happens(60) {
                episodes[instance].append(now..<Int64.max)
                process.note("load of \(instance) is 1")
            }
        }
    }

    /// - Returns: Whether the oldest scrapes are stored.
    private func send() async -> Bool {
        let times = backlog.prefix(Self.requestSize)
        var writer = WireWriter()
        writer.series([("__name__", "clock")], times.map { ($0, Double($0)) })
        for (name, episodes) in zip(RuleWorkload.instances, episodes) {
            let samples = times.map { time in
                (time, episodes.contains { $0.contains(time) } ? 1.0 : 0)
            }
            writer.series([("__name__", "load"), ("instance", name)], samples)
        }
        let (body, target) = (writer.compressed, cluster.anyDistributor())
        do {
            _ = try await cluster.push(body, of: tenant, from: process, to: target)
            backlog.removeFirst(times.count)
            cluster.figures.writesAcknowledged += 1
            return true
        } catch {
            cluster.figures.writesFailed += 1
            return false
        }
    }
}
