internal import MetricsModel

/// Counts the requests to or from a workload in the same way as the *Services* report.
struct WorkloadIndicator: Sendable {
    let party: Party
    /// Whether the workload's outgoing requests are counted instead of its incoming ones, as for a gateway.
    let isCaller: Bool
    let kind: MetricKind
    /// Requests that take longer than this many seconds are bad; nil if failed requests are bad instead.
    let latency: Double?

    private static let unattributed: ByteString =
        "Some failed requests to the workload's hosts name no workload, but may have reached a pod. They are uncertain, because that pod may have reported them too, or belong to another workload."

    private var selection: TrafficSelection {
        let labels =
            isCaller
            ? ["caller", "caller_namespace", "caller_cluster"]
            : ["workload", "namespace", "cluster"]
        let names = zip(labels, [party.name, party.namespace, party.cluster])
        return TrafficSelection(
            kind: kind,
            measure: latency == nil ? .requests : .durations,
            matchers: names.filter { !$1.isEmpty }.map { LabelMatcher(name: $0, equals: $1) }
        )
    }

    func sources() throws -> [[LabelMatcher]] {
        try selection.sources() + (unrouted(to: [])?.sources() ?? [])
    }

    func count(
        in slots: Slots,
        from storage: any TrafficStorage,
        usesRecordings: Bool
    ) async throws -> TrafficCounts {
        let counter = TrafficCounter(storage: storage)
        let count = usesRecordings ? counter.count(_:in:) : counter.countSent(_:in:)
        let traffic = try await count(selection, slots)
        var (flows, events) = (traffic.flows, TrafficCounts(slots, in: storage.memory))
        events.addDoubts(of: traffic)
        if let remark = kind.remark { events.addDoubt(ByteString(remark)) }
        if let unrouted = try unrouted(to: flows.map { $0.labels.first(of: "host") }) {
            let lost = try await count(unrouted, slots)
            for flow in lost.flows {
                if ResponseCode(flow.labels.first(of: "code")).neverArrived {
                    flows.append(flow)
                } else if flow.labels.first(of: "outcome") == Flow.Outcome.failure.rawValue,
                    flow.values.sum > 0
                {
                    try events.add(flow.values, as: .uncertain)
                    events.addDoubt(Self.unattributed)
                }
            }
            events.addDoubts(of: lost)
        }
        for flow in flows {
            try events.add([], as: .all, covering: flow.coverage)
            let isFailure = flow.labels.first(of: "outcome") == Flow.Outcome.failure.rawValue
            for (bucket, values) in flow.rows {
                try events.add(values, as: .all)
                if latency.map({ bucket.lower >= $0 }) ?? isFailure {
                    try events.add(values, as: .bad)
                } else if let latency, bucket.upper > latency {
                    try events.add(values, as: .uncertain)
                    events.noteBound(latency, in: bucket)
                }
            }
        }
        return events
    }

    /// Selects the requests that have no destination workload and were addressed to one of `hosts` or to the service
    /// with the same name as `party`.
    ///
    /// Istio reports a request without a destination workload if no pod is available to answer it. If these requests
    /// were not counted, a total outage would use none of the error budget.
    private func unrouted(to hosts: [String]) throws -> TrafficSelection? {
        guard kind.isOfIstio, latency == nil, !isCaller else { return nil }
        let literal = LabelMatcher.literalPattern
        let own =
            literal(party.name + (party.namespace.isEmpty ? "" : "." + party.namespace))
            + #"(\..*)?"#
        // If no host name contains a dot, the names are short names, which means that the series lack the label
        // `destination_service`. Match `destination_service_name` in that case.
        let label =
            hosts.contains { !$0.isEmpty } && !hosts.contains { $0.contains(".") }
            ? "destination_service_name" : "destination_service"
        let pattern = (hosts.filter { !$0.isEmpty }.distinctByBytes().map(literal) + [own]).joined(
            separator: "|"
        )
        return TrafficSelection(
            kind: kind,
            measure: .requests,
            matchers: [
                LabelMatcher(name: "workload", equals: ""),
                try LabelMatcher(name: "host", operation: .matches, value: pattern),
            ],
            seriesMatchers: [
                try LabelMatcher(
                    name: label,
                    operation: .matches,
                    value: pattern
                )
            ]
        )
    }
}
