package import Distribution
internal import HTTPTypes
internal import Hummingbird
internal import JSONCoding
internal import MetricsModel

/// Shows the clusters of HA replicas, and lets an operator elect a replica manually.
package struct HATrackerAPI: Sendable {
    private let distributor: Distributor
    /// Returns the current time in milliseconds since the Unix epoch.
    private let now: @Sendable () -> Int64

    package init(distributor: Distributor, now: @escaping @Sendable () -> Int64) {
        self.distributor = distributor
        self.now = now
    }

    var routes: [Route] {
        let paths = ["/distributor/ha_tracker", "/ha-tracker"]
        return [
            Route(
                [.get],
                paths,
                for: .operators,
                "Shows the clusters of HA replicas, and which replica of each is elected.",
                parameters: [
                    .init(
                        "format",
                        "`json` returns JSON; the header `Accept: application/json` has the same effect"
                    )
                ],
                answers: [200: "an HTML page, or JSON with the list `clusters`"],
                handler: show
            ),
            Route(
                [.post],
                paths,
                for: .operators,
                "Elects a replica by hand.",
                parameters: [
                    .init("tenant", "the tenant of the cluster", example: "team-a"),
                    .init("cluster", "the cluster of replicas", example: "eu"),
                    .init("replica", "the replica to elect", example: "a"),
                ],
                answers: [
                    204:
                        "the replica is elected; if this distributor has not seen the replica, the header `X-Engram-Warning` says so",
                    404: "the tenant has no such cluster",
                    503: "the store does not answer",
                ],
                handler: elect
            ),
        ]
    }

    @Sendable private func show(_ request: Request, _ context: APIContext) -> Response {
        let clusters = distributor.haClusters
        let accepted = request.headers[.accept] ?? ""
        guard
            FormParameters(urlOf: request, context).first("format") == "json"
                || accepted.contains("application/json")
        else {
            return .text(
                HATrackerPage.html(clusters, now: now()),
                contentType: "text/html; charset=utf-8"
            )
        }
        return .json(Self.json(clusters))
    }

    @Sendable private func elect(
        _ request: Request,
        _ context: APIContext
    ) async throws -> Response {
        let parameters = try await QueryParameterReader(request, context, now: now())
        let tenant = try Self.tenant(parameters)
        let cluster = try Self.required("cluster", parameters)
        let replica = try Self.required("replica", parameters)
        guard HAClusterID.isName(replica) else {
            throw APIError.badParameter(
                "replica",
                "it has more than \(HAClusterID.maximumNameSize) bytes, or the character NUL"
            )
        }
        let id = HAClusterID(tenant: tenant, cluster: cluster)
        do {
            let isKnown = try await distributor.elect(replica, of: id, at: now())
            guard isKnown else {
                return .text(
                    "the tenant \(tenant) has no cluster \"\(cluster)\" of HA replicas\n",
                    status: .notFound
                )
            }
            var response = Response(status: .noContent)
            response.addHeaders(forWarnings: warnings(electing: replica, of: id))
            return response
        } catch {
            return .text("no replica was elected: \(error)\n", status: .serviceUnavailable)
        }
    }

    /// Returns a warning if this distributor has not seen the replica, because its name may be misspelled.
    ///
    /// Such an election is not refused, because the replica may send to other distributors, or may not have started yet.
    private func warnings(electing replica: String, of id: HAClusterID) -> [String] {
        let seen = distributor.haClusters.first { $0.cluster == id }?.replicas ?? []
        if seen.contains(where: { ByteString($0.name) == ByteString(replica) }) { return [] }
        return [
            "this distributor has not seen the replica \"\(replica)\"; if the name is wrong, "
                + "no samples of the cluster are stored until the next election"
        ]
    }

    private static func tenant(_ parameters: QueryParameterReader) throws(APIError) -> TenantID {
        let name = try required("tenant", parameters)
        do {
            return try TenantID(name)
        } catch {
            throw .badParameter("tenant", error.description)
        }
    }

    private static func required(
        _ name: String,
        _ parameters: QueryParameterReader
    ) throws(APIError) -> String {
        guard let text = parameters.text(name) else {
            throw .badParameter(
                name,
                "it is missing; tenant, cluster and replica are required"
            )
        }
        return text
    }

    /// Writes the clusters as JSON, where each time is either null or in seconds since the Unix epoch.
    static func json(_ clusters: [HAClusterStatus]) -> JSONBuffer {
        JSONBuffer(["clusters": clusters.map(json(of:))])
    }

    private static func json(of status: HAClusterStatus) -> JSON {
        let replicas = status.replicas.map { replica -> JSON in
            ["name": replica.name, "received_at": JSON.timestamp(replica.receivedAt)]
        }
        return [
            "tenant": status.cluster.tenant.name,
            "cluster": status.cluster.cluster,
            "replica": status.replica,
            "elected_at": JSON.timestamp(status.electedAt),
            "received_at": JSON.timestamp(status.receivedAt),
            "newest_sample": JSON.timestamp(status.newestSample),
            "start_time": JSON.timestamp(status.startTime),
            "version": status.version,
            "kept_bytes": max(0, status.keptSize),
            "replicas": replicas,
        ]
    }
}
