internal import HTTPTypes
internal import Hummingbird

/// Responds with 404 to unknown paths, and suggests what to use instead if the path exists in Cortex or Mimir.
struct UnknownPaths: RouterMiddleware {
    typealias Context = APIContext

    /// Paths that Cortex or Mimir serves and Engram does not, with advice on what to use instead.
    struct Absent: Sendable {
        /// The paths; each entry also covers all paths below it.
        let paths: [String]
        /// One or two sentences in Markdown.
        let advice: String
    }

    static let absent = [
        Absent(
            paths: ["/distributor/ring", "/memberlist", "/services"],
            advice:
                "Engram has only one ring; see `/ingester/ring`. `/ready` says why a process is not ready."
        ),
        Absent(
            paths: ["/compactor/ring", "/store-gateway", "/parquet-converter"],
            advice: "Compaction runs in the queriers; see `/compactor/status` on a querier."
        ),
        Absent(
            paths: ["/ruler", "/ruler_ring"],
            advice: "`/prometheus/api/v1/rules` lists the rules of a tenant with their states."
        ),
        Absent(
            paths: ["/alertmanager", "/multitenant_alertmanager"],
            advice: "Run an Alertmanager beside Engram, and name it in `rules.alertmanagers`."
        ),
        Absent(
            paths: ["/push", "/ingester/push"],
            advice: "Send samples to `/api/v1/push` on a distributor."
        ),
        Absent(
            paths: ["/api/v1/otlp", "/otlp", "/v1"],
            advice:
                "Send OTLP metrics to `/otlp/v1/metrics` on a distributor. Traces and logs are not stored."
        ),
        Absent(
            paths: ["/api/v1/upload"],
            advice: "Import blocks with `engram import`."
        ),
        Absent(
            paths: ["/ingester/mode", "/ingester/shutdown", "/shutdown"],
            advice:
                """
                Only `engram-ingester` has this route. To stop any Engram process, send SIGTERM. It first saves all \
                samples in the store or in its write-ahead log.
                """
        ),
        Absent(
            paths: [
                "/ingester/prepare-shutdown", "/ingester/unregister-on-shutdown",
                "/ingester/prepare-instance-ring-downscale", "/ingester/renewTokens",
            ],
            advice:
                "No preparation is needed: after SIGTERM, an ingester flushes all samples and leaves the ring."
        ),
        Absent(
            paths: ["/debug/pprof", "/debug/fgprof"],
            advice: "`/querier/active_queries/top` shows which queries cost the most."
        ),
    ]

    func handle(
        _ request: Request,
        context: APIContext,
        next: (Request, APIContext) async throws -> Response
    ) async throws -> Response {
        let path = request.uri.path
        let known = Self.absent.first { entry in
            entry.paths.contains { path == $0 || path.hasPrefix($0 + "/") }
        }
        let advice = known?.advice ?? "`/routes` lists what this process serves."
        return .text("nothing is served at this path. \(advice)\n", status: .notFound)
    }
}
