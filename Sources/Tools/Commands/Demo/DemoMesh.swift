internal import Glibc
internal import MeshModel
internal import MetricsModel

/// The demo's simulated service mesh (an online shop) and its scrape times.
///
/// All times are milliseconds since the Unix epoch.
struct DemoMesh: Sendable {
    /// The time between recent samples.
    static let interval: Int64 = 15_000
    /// The time between the oldest samples, chosen so that every five-minute range has two samples.
    private static let sparseInterval: Int64 = 150_000
    /// The age up to which samples count as recent; only recent samples have exemplars.
    private static let recent: Int64 = 3_600_000
    /// The time constant, in milliseconds, that controls how quickly older samples become sparser.
    ///
    /// For samples older than `recent`, the scrape interval grows exponentially until it reaches `sparseInterval`. Each
    /// time the age increases by this constant, the interval grows by the factor e.
    ///
    /// The growth must be slow, so that neighbouring intervals differ by less than 10 %. If the gap before the first
    /// sample in a range is 10 % longer than the average interval, `rate` wrongly assumes that the series starts within
    /// that range.
    private static let thinning = 75.0 * 60_000
    /// How long before the start of the demo the simulated incident began.
    private static let incidentAge: Int64 = 20 * 60_000

    static let metadata = [
        ("istio_requests_total", MetricMetadata.Kind.counter, "Requests that a proxy has handled"),
        ("istio_request_duration_milliseconds", .histogram, "Durations of requests"),
        ("istio_tcp_sent_bytes_total", .counter, "Bytes that a server has sent by TCP"),
        ("istio_tcp_received_bytes_total", .counter, "Bytes that a server has received by TCP"),
    ].map { MetricMetadata(name: $0, kind: $1, help: "\($2) (made up).") }

    /// The length of the generated history.
    private let past: Int64
    /// The start of the generated history.
    private let beginning: Int64

    init(startedAt start: Int64, past: Int64) { (self.past, beginning) = (past, start - past) }

    /// The scrape times after `last` and up to `now`; they go back at most `past` milliseconds,
    /// even after a long pause.
    func times(after last: Int64 = 0, through now: Int64) -> [Int64] {
        let oldest = max(last, beginning, now - past)
        var (times, time) = ([Int64](), now / Self.interval * Self.interval)
        while time > oldest {
            times.append(time)
            let factor = exp(Double(max(0, now - time - Self.recent)) / Self.thinning)
            time -= Int64(min(Double(Self.sparseInterval), Double(Self.interval) * factor))
        }
        return times.reversed()
    }

    /// The mesh just before its first scrape.
    func makeModel() -> MeshModel {
        var collection = MeshCollection()
        collection.spansSince = beginning + past - Self.recent
        let times = times(through: beginning + past)
        return MeshModel(plan, collection, seed: 1, startingAt: 2 * times[0] - times[1])
    }

    /// The workloads, routes and faults of the demo's mesh.
    ///
    /// Ever since a simulated rollout, one of the three pods of `ratings-v2` has been failing, and all three have been
    /// slow. `reviews` hides most of these failures from its callers, and `storefront` hides most of the rest.
    /// `payments` had failures some hours earlier.
    private var plan: MeshPlan {
        var plan = MeshPlan()
        let gateway = plan.add(.init("istio-ingressgateway", in: "istio-system", pods: 1))
        let storefront = plan.add(.init("storefront", in: "shop"))
        let catalog = plan.add(.init("catalog", in: "shop"))
        let reviews = plan.add(.init("reviews", in: "shop"))
        let oldRatings = plan.add(.init("ratings", "v1", in: "shop", pods: 1))
        let newRatings = plan.add(.init("ratings", "v2", in: "shop", pods: 3))
        let checkout = plan.add(.init("checkout", in: "orders", pods: 1))
        let payments = plan.add(.init("payments", in: "orders", pods: 1))
        let database = plan.add(.init("postgres", in: "orders", pods: 1))
        let bank = plan.add(.init("api.bank.example", in: "orders", proxy: .absent))
        plan.routes = [
            .init(gateway, storefront, rate: 14, milliseconds: 62),
            .init(storefront, catalog, rate: 6, milliseconds: 14, retries: 2),
            .init(storefront, reviews, rate: 12, milliseconds: 28),
            .init(reviews, oldRatings, rate: 4, milliseconds: 8),
            .init(reviews, newRatings, rate: 8, milliseconds: 6),
            .init(storefront, checkout, rate: 2, milliseconds: 170),
            .init(checkout, payments, rate: 2, milliseconds: 130, .grpc),
            .init(payments, bank, rate: 2, milliseconds: 110),
            .init(checkout, database, rate: 0.3, .tcp),
        ]
        let began = beginning + past - Self.incidentAge
        let (incident, earlier) = (began..<Int64.max, began - 9 * 3_600_000..<began - 8 * 3_600_000)
        plan.workloads[newRatings].rollouts = [began]
        plan.faults = [
            .init(of: storefront, share: 0.012, .notFound),
            .init(of: catalog, share: 0.004, .unavailable),
            .init(of: payments, during: earlier, share: 0.2, .unavailable),
            .init(of: newRatings, during: incident, share: 0.5, .success, adding: 650),
            .init(of: newRatings, pod: 2, during: incident, share: 0.9, .unavailable),
            .init(of: reviews, during: incident, share: 0.025, .error, adding: 650),
            .init(of: storefront, during: incident, share: 0.003, .error, adding: 650),
        ]
        return plan
    }
}
