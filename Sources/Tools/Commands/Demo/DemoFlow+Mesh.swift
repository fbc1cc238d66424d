/// The made-up shop.
///
/// In the incident, three of ten connections to `ratings-v2` fail and its other requests are slow. `reviews` hides most
/// of these failures, and `storefront` most of the rest.
extension DemoFlow {
    static let mesh: [DemoFlow] = {
        let gateway = DemoWorkload("istio-ingressgateway", in: "istio-system")
        let storefront = DemoWorkload("storefront", in: "shop")
        let catalog = DemoWorkload("catalog", in: "shop")
        let reviews = DemoWorkload("reviews", in: "shop")
        let oldRatings = DemoWorkload("ratings", "v1", in: "shop")
        let newRatings = DemoWorkload("ratings", "v2", in: "shop")
        let checkout = DemoWorkload("checkout", in: "orders")
        let payments = DemoWorkload("payments", in: "orders")
        let database = DemoWorkload("postgres", in: "orders")
        let bank = DemoWorkload.external("api.bank.example")
        return [
            DemoFlow(
                source: gateway,
                destination: storefront,
                rate: 120,
                incidentRate: 119.6,
                duration: 62,
                delayedShare: 0.03,
                responseSize: 24_000
            ),
            DemoFlow(
                source: gateway,
                destination: storefront,
                outcome: .http(404),
                rate: 1.5,
                duration: 4
            ),
            DemoFlow(
                source: gateway,
                destination: storefront,
                outcome: .http(500),
                rate: 0.03,
                incidentRate: 0.43,
                duration: 70,
                delayedShare: 0.9
            ),
            DemoFlow(
                source: storefront,
                destination: catalog,
                rate: 90,
                duration: 14,
                responseSize: 6000
            ),
            DemoFlow(
                source: storefront,
                destination: reviews,
                rate: 60,
                incidentRate: 58.8,
                duration: 28,
                delayedShare: 0.08,
                responseSize: 3000
            ),
            DemoFlow(
                source: storefront,
                destination: reviews,
                outcome: .http(500),
                rate: 0.02,
                incidentRate: 1.22,
                duration: 35,
                delayedShare: 0.9
            ),
            DemoFlow(source: reviews, destination: oldRatings, rate: 36, duration: 8),
            DemoFlow(
                source: reviews,
                destination: newRatings,
                rate: 24,
                incidentRate: 16.8,
                duration: 6,
                delayedShare: 0.7
            ),
            DemoFlow(
                source: reviews,
                destination: newRatings,
                outcome: .noConnection,
                rate: 0.002,
                incidentRate: 7.2,
                duration: 1000,
                responseSize: 90
            ),
            DemoFlow(
                source: storefront,
                destination: checkout,
                rate: 9,
                duration: 170,
                responseSize: 900
            ),
            DemoFlow(
                source: checkout,
                destination: payments,
                outcome: .grpc(status: 0),
                rate: 8,
                duration: 130
            ),
            DemoFlow(
                source: checkout,
                destination: payments,
                outcome: .grpc(status: 14),
                rate: 0.01,
                duration: 20
            ),
            DemoFlow(
                source: payments,
                destination: bank,
                rate: 8,
                duration: 110,
                responseSize: 600
            ),
            DemoFlow(
                source: checkout,
                destination: database,
                outcome: .tcp,
                rate: 30,
                responseSize: 1500
            ),
        ]
    }()
}
