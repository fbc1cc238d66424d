internal import JSONCoding
internal import MetricsModel
internal import Querying
internal import Traffic

/// Routes that report the health of workloads in a service mesh; see `docs/guides/mesh.md`.
extension QueryAPI {
    var serviceRoutes: [Route] {
        [
            route(
                "services",
                "Reports the requests, failures, request durations and incidents of all workloads, or of one workload.",
                parameters: Self.serviceTimes + [
                    .init(
                        "kind",
                        """
                        which request metrics to use, given as an `id` from `services/kinds`. If the parameter is \
                        missing or that kind has no samples, the first kind with samples is used
                        """
                    ),
                    .init("workload", "only this workload, with its pods, callers and callees"),
                    .init("namespace", "the namespace of `workload`"),
                    .init(
                        "cluster",
                        "the cluster of `workload`, if several clusters have a workload with this name and namespace"
                    ),
                    .init(
                        "service",
                        "instead of `workload`, report on this host name, for which requests reach no known workload"
                    ),
                    .init(
                        "passthrough",
                        """
                        instead of `workload`, report on hosts that the mesh does not know: `PassthroughCluster` or \
                        `BlackHoleCluster`
                        """
                    ),
                ],
                answer:
                    "`data` is [the report](../guides/mesh.md#the-report-as-json); `warnings` say why its numbers may be wrong",
                services
            ),
            route(
                "services/kinds",
                "Lists the kinds of request metrics, such as Istio's or span metrics, for which the tenant has samples.",
                parameters: Self.serviceTimes,
                answer: "`data` lists the `id` and `title` of each kind, in order of preference",
                serviceKinds
            ),
        ]
    }

    static let serviceTimes: [Route.Parameter] = [
        .init("start", "the start of the time range; by default an hour before `end`"),
        .init(
            "end",
            "the end of the time range; the current time is used if `end` is missing or in the future"
        ),
    ]

    func serviceRange(_ context: APIContext, _ parameters: QueryParameterReader) throws -> TimeRange
    {
        let sane: ClosedRange<Int64> = -(1 << 49)...1 << 49
        let wanted = try parameters.time("end") ?? parameters.now
        guard sane.contains(wanted) else {
            throw APIError.badParameter("end", "the time is out of range")
        }
        let start = try parameters.time("start") ?? min(wanted, parameters.now) - 3_600_000
        guard sane.contains(start), start < wanted else {
            throw APIError.badParameter("start", "it must be a time before end")
        }
        let end = start < parameters.now ? min(wanted, parameters.now) : wanted
        try checkLength(start, end, try context.tenants)
        return TimeRange(start: start, end: end)
    }

    @Sendable private func services(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        let range = try serviceRange(context, parameters)
        var report = ServiceReport(range: range.start...range.end)
        report.traceService = traceService
        if let id = parameters.text("kind"), !id.isEmpty {
            guard let kind = MetricKind(id: id) else {
                throw APIError(.badData, TrafficError.unknownKind.description)
            }
            report.kind = kind
        }
        for kind in [Party.Kind.passthrough, .service, .workload] {
            guard let name = parameters.text(kind.rawValue), !name.isEmpty else { continue }
            report.party = Party(
                kind,
                name: name,
                namespace: parameters.text("namespace") ?? "",
                cluster: parameters.text("cluster") ?? ""
            )
        }
        let answer = try await querier.readTraffic(
            of: try context.tenants,
            in: range,
            for: "report of services"
        ) { [report] storage in
            let (data, warnings) = try await report.make(from: storage)
            return (
                text: try await storage.compute { _ in data.text(escaping: JSONBuffer.isUnsafe) },
                warnings: warnings
            )
        }
        return .success(
            .verbatim(answer.value.text),
            warnings: answer.warnings + answer.value.warnings
        )
    }

    @Sendable private func serviceKinds(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        let range = try serviceRange(context, parameters)
        let answer = try await querier.readTraffic(
            of: try context.tenants,
            in: range,
            for: "kinds of services"
        ) {
            try await MetricKind.all(in: range, of: $0)
        }
        return .success(answer.value.json, warnings: answer.warnings)
    }
}
