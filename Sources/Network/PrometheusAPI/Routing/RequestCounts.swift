internal import CoreMetrics
internal import HTTPTypes
internal import Hummingbird
internal import Synchronization
internal import Telemetry

/// Counts the requests of tenants: `engram_http_requests_total{path,status}`.
///
/// The status tells errors of clients (4xx) from those of this process (5xx).
final class RequestCounts: RouterMiddleware {
    typealias Context = APIContext

    /// The primary path of the route.
    private let path: String
    private let counters = Mutex<[Int: Counter]>([:])

    init(path: String) { self.path = path }

    func handle(
        _ request: Request,
        context: APIContext,
        next: (Request, APIContext) async throws -> Response
    ) async throws -> Response {
        let response = try await next(request, context)
        counter(of: response.status.code).increment()
        return response
    }

    private func counter(of status: Int) -> Counter {
        counters.withLock { counters in
            if let counter = counters[status] { return counter }
            let counter = Counter(
                label: "engram_http_requests_total",
                help:
                    "Requests of tenants, by path and status: 4xx are errors of clients, 5xx of this process.",
                dimensions: [("path", path), ("status", "\(status)")]
            )
            counters[status] = counter
            return counter
        }
    }
}
