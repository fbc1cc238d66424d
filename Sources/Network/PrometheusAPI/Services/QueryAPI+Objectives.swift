internal import JSONCoding
internal import MetricsModel
internal import Querying
internal import Ruling
internal import Scheduling
internal import Traffic

/// Routes that report the error budgets of a tenant; see `docs/guides/objectives.md`.
extension QueryAPI {
    private static let maximumPreviewSize = 16 << 10

    var objectiveRoutes: [Route] {
        [
            route(
                "objectives",
                for: .tenant,
                showsOnlyVisible: false,
                "Reports how much of each error budget is left, starting with the budget most at risk.",
                parameters: [
                    .init(
                        "time",
                        "the end of the reported period; the current time is used if `time` is missing or in the future"
                    ),
                    .init(
                        "month",
                        """
                        report on this calendar month, such as `2026-03`, instead of each objective's own period. The \
                        month is taken in each objective's time zone
                        """
                    ),
                    .init("namespace", "only the objectives in this rule namespace"),
                    .init(
                        "name",
                        "only this objective; the response then includes the history of one of its error budgets"
                    ),
                    .init(
                        "budget",
                        """
                        with `name`, selects the error budget whose history is returned, by the `budget` field of its \
                        row; by default the worst budget
                        """
                    ),
                    .init(
                        "workloads",
                        "`true` returns only the objectives that measure a workload"
                    ),
                    .init(
                        "preview",
                        "an objective as YAML; Engram reports on it, including its history, without storing it"
                    ),
                ],
                answers: [
                    200:
                        "`data` has [a row for each budget](../guides/objectives.md#the-report-as-json)",
                    404: "`name` is given, and no objective matches the parameters",
                ],
                objectiveReport
            )
        ]
    }

    @Sendable private func objectiveReport(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        func text(_ name: String) -> String? {
            parameters.text(name).flatMap { $0.isEmpty ? nil : $0 }
        }
        var report = ObjectiveReport(at: min(try parameters.time("time") ?? .max, parameters.now))
        guard report.time >= 0 else { throw APIError.badParameter("time", "it is before 1970") }
        if let month = text("month") {
            report.month = MonthCalendar.month(named: month)
            guard report.month != nil else {
                throw APIError.badParameter("month", "it must be a month such as 2026-03")
            }
        }
        if text("name") ?? text("preview") != nil { report.detailed = text("budget") ?? "" }
        let (tenant, onlyWorkloads) = (try context.tenant, try parameters.flag("workloads"))
        let preview = try text("preview").map { try Self.preview($0, context) }
        let all =
            if let preview { [(namespace: "", objective: preview.objective)] } else {
                try await objectives(tenant)
            }
        let chosen = all.filter {
            text("namespace")?.hasSameBytes(as: $0.namespace) != false
                && text("name")?.hasSameBytes(as: $0.objective.name) != false
                && (!onlyWorkloads || $0.objective.isOfWorkload)
        }
        guard !chosen.isEmpty else {
            guard text("name") == nil else {
                throw APIError(.notFound, "the tenant has no such objective")
            }
            return .success(.array([]), warnings: [])
        }
        let range = TimeRange(start: report.time, end: report.time)
        let answer = try await querier.readTraffic(
            of: try context.tenants,
            in: range,
            for: "report of objectives"
        ) { [report] storage in
            let rows = try await report.rows(of: chosen, from: storage)
            return try await storage.compute { _ in rows.text(escaping: JSONBuffer.isUnsafe) }
        }
        return .success(
            .verbatim(answer.value),
            warnings: answer.warnings + (preview?.warnings ?? [])
        )
    }

    private static func preview(
        _ yaml: String,
        _ context: APIContext
    ) throws -> (objective: Objective, warnings: [String]) {
        guard yaml.utf8.count <= maximumPreviewSize else {
            throw APIError.badParameter("preview", "it has more than \(maximumPreviewSize) bytes")
        }
        let (documents, warnings) = try RuleBody.parse(yaml, context.memory)
        guard documents.count == 1, let objective = documents[0].group.objective else {
            throw APIError.badParameter("preview", "it must be one objective")
        }
        try context.memory.take(documents[0].group.memorySize, for: .requests)
        return (objective, warnings.map(\.reason))
    }
}
