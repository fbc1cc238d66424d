internal import Hummingbird
package import MetricsModel
package import Ruling

/// The rules of a tenant with their alerts, as in Prometheus.
package struct RulesAPI: Sendable {
    /// Returns the rule groups of a tenant, sorted by namespace and name.
    package typealias Source = @Sendable (TenantID) async throws -> [EvaluatedGroup]

    private let source: Source

    package init(_ source: @escaping Source) { self.source = source }

    /// - Parameter isConfigurable: Whether `/api/v1/rules` without a prefix belongs to the configuration API, as in
    ///   Cortex.
    func routes(isConfigurable: Bool) -> [Route] {
        [
            Route(
                [.get],
                QueryAPI.paths("rules").filter { !isConfigurable || !$0.hasPrefix("/api/v1") },
                for: .tenant,
                "Lists the rule groups of the tenant with state, errors and alerts.",
                parameters: RuleFilter.parameters,
                answers: [
                    200: """
                    `data.groups`, as in Prometheus; a group's `file` is its rule file or its namespace. Each rule \
                    also has `samplesRead`, the number of samples that its last evaluation read. Three fields count \
                    the rule's failed evaluations (`evaluationsFailed`), and its group's evaluations that ran late by \
                    an interval or more (`evaluationsMadeUp`) or were skipped (`evaluationsMissed`). A rule has \
                    `noSeriesSince` if its query has found no series for a day. A group has `deliveryError` while its \
                    alerts do not reach a receiver
                    """
                ],
                handler: groups
            ),
            Route(
                [.get],
                QueryAPI.paths("alerts"),
                for: .tenant,
                "Lists the pending and firing alerts of the tenant.",
                answers: [200: "`data.alerts`, as in Prometheus"]
            ) { _, context in
                let groups = try await source(try context.tenant)
                var json = JSONBuffer()
                json.raw("{\"status\":\"success\",\"data\":{\"alerts\":")
                json.list(groups.flatMap(\.state.rules).flatMap(\.alerts.active)) { $0.alert($1) }
                json.raw("}}")
                return .json(json)
            },
        ]
    }

    @Sendable func groups(_ request: Request, _ context: APIContext) async throws -> Response {
        let filter = try RuleFilter(
            FormParameters(urlOf: request, context),
            control: context.memory.parserControl
        )
        let page = try filter.page(of: try await source(try context.tenant))
        var json = JSONBuffer()
        json.raw("{\"status\":\"success\",\"data\":{\"groups\":")
        json.list(page.groups) { $0.group($1, alerts: !filter.excludesAlerts) }
        if let token = page.nextToken {
            json.raw(",\"groupNextToken\":")
            json.string(token)
        }
        json.raw("}}")
        return .json(json)
    }

    /// Whether a request is meant for this API rather than for the configuration API, which shares its path.
    static func isAsked(by request: Request, _ context: APIContext) -> Bool {
        guard request.uri.path.hasSuffix("/api/v1/rules") else { return false }
        let accepted = request.headers[.accept]?.lowercased() ?? ""
        let form = FormParameters(urlOf: request, context)
        return accepted.contains("application/json") && !accepted.contains("yaml")
            || request.isFromGrafana
            || RuleFilter.parameters.contains { !form.all($0.name).isEmpty }
    }
}

extension Request {
    var isFromGrafana: Bool { headers[.userAgent]?.hasPrefix("Grafana") ?? false }
}

extension RuleState {
    /// The state of the rule: `firing` if any alert fires, else `pending` or `inactive`; `unknown` before evaluation.
    var alertState: String {
        guard evaluatedAt != nil else { return "unknown" }
        let states = alerts.active.map(\.state)
        return (states.contains(.firing) ? Alert.State.firing : states.first ?? .inactive).rawValue
    }
}

extension JSONBuffer {
    fileprivate mutating func group(_ evaluated: EvaluatedGroup, alerts: Bool) {
        raw("{\"name\":")
        string(evaluated.group.name)
        raw(",\"file\":")
        string(evaluated.namespace)
        raw(",\"rules\":")
        list(Array(zip(evaluated.group.rules, evaluated.state.rules))) { json, pair in
            json.rule(pair.0, pair.1, in: evaluated.state, alerts: alerts)
        }
        raw(",\"interval\":")
        seconds(evaluated.interval)
        raw(",\"limit\":")
        integer(Int64(evaluated.group.limit))
        if !evaluated.group.sourceTenants.isEmpty {
            raw(",\"sourceTenants\":")
            list(evaluated.group.sourceTenants) { $0.string($1.name) }
        }
        if let error = evaluated.state.deliveryError {
            raw(",\"deliveryError\":")
            string(error)
        }
        evaluation(evaluated.state.evaluationSeconds, evaluated.state.evaluatedAt)
        raw("}")
    }

    private mutating func rule(
        _ rule: Rule,
        _ state: RuleState,
        in group: GroupState,
        alerts: Bool
    ) {
        raw("{\"name\":")
        string(rule.name)
        raw(",\"query\":")
        string(rule.expression)
        raw(",\"labels\":")
        object(rule.labels)
        if rule.kind == .alerting {
            raw(",\"state\":")
            string(state.alertState)
            raw(",\"duration\":")
            seconds(rule.pendingTime)
            raw(",\"keepFiringFor\":")
            seconds(rule.keepFiringTime)
            raw(",\"annotations\":")
            object(rule.annotations)
            raw(",\"alerts\":")
            if alerts { list(state.alerts.active) { $0.alert($1) } } else { raw("null") }
        }
        raw(",\"health\":")
        string(state.health.rawValue)
        if let warning = state.warning {
            raw(",\"warning\":")
            string(warning)
        }
        if !state.lastError.isEmpty {
            raw(",\"lastError\":")
            string(state.lastError)
        }
        if let since = state.noSeriesSince {
            raw(",\"noSeriesSince\":")
            string(AlertText.time(since))
        }
        raw(",\"type\":")
        string(rule.kind.rawValue)
        evaluation(state.evaluationSeconds, state.evaluatedAt)
        for (name, count) in [
            ("samplesRead", state.samplesRead), ("evaluationsFailed", state.failureCount),
            ("evaluationsMadeUp", group.catchUpCount), ("evaluationsMissed", group.missedCount),
        ] {
            raw(",")
            string(name)
            raw(":")
            integer(Int64(count))
        }
        raw("}")
    }

    fileprivate mutating func alert(_ alert: Alert) {
        raw("{\"labels\":")
        labels(alert.labels)
        raw(",\"annotations\":")
        object(alert.annotations)
        raw(",\"state\":")
        string(alert.state.rawValue)
        raw(",\"activeAt\":")
        string(AlertText.time(alert.activeAt))
        if let since = alert.keepFiringSince {
            raw(",\"keepFiringSince\":")
            string(AlertText.time(since))
        }
        raw(",\"value\":")
        string(AlertText.value(alert.value))
        raw("}")
    }

    private mutating func evaluation(_ duration: Double, _ time: Int64?) {
        raw(",\"evaluationTime\":")
        number(duration)
        raw(",\"lastEvaluation\":")
        string(AlertText.time(time))
    }

    private mutating func seconds(_ milliseconds: Int64) { number(Double(milliseconds) / 1000) }

    private mutating func object(_ fields: [Rule.Field]) {
        object(TextMap(fields.map { ($0.name, $0.text) }))
    }

    private mutating func object(_ texts: TextMap) {
        raw("{")
        for (index, (name, text)) in texts.pairs.enumerated() {
            if index > 0 { raw(",") }
            string(name)
            raw(":")
            string(text)
        }
        raw("}")
    }
}
