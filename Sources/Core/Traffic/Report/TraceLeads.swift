internal import JSONCoding
internal import MetricsModel

/// The links from a workload to its traces: the service names to search for, and exemplars.
struct TraceLeads {
    private struct Found {
        let exemplar: Exemplar
        let seconds: Double
        let flow: Flow
    }

    let node: Mesh.Node
    let mesh: Mesh
    /// The pattern for a workload's service name in traces, from the setting `ui.traceService`.
    let pattern: String

    /// Returns the service names and the exemplars as JSON.
    ///
    /// - Parameter kinds: All metric kinds of the tenant. They are searched for exemplars too, because Istio's proxies
    ///   send no exemplars, but span metrics may.
    func json(
        among kinds: [MetricKind],
        in cells: Slots,
        from storage: any TrafficStorage
    ) async throws -> JSON {
        // Find the incoming flow with the most failures, or else with the most requests, to get the service name of its
        // caller. Requests to a host, and requests that never arrived, appear only in the spans of the caller.
        let main = node.incoming.filter { $0.measure == .requests }.max {
            ($0.isFailure ? $0.total : 0, $0.total) < ($1.isFailure ? $1.total : 0, $1.total)
        }
        let caller = main?.from.flatMap { $0.kind == .workload ? service(mesh[$0]) : nil }
        let own = node.party.kind == .workload ? service(node) : nil
        var found = try await exemplars(
            of: mesh.kind,
            node.party.matchers(asCaller: node.isSender),
            cells,
            storage
        )
        for case .spans(let counter) in kinds where mesh.kind.isOfIstio {
            guard let own else { break }
            found += try await exemplars(
                of: .spans(counter),
                [LabelMatcher(name: "workload", equals: own)],
                cells,
                storage
            )
        }
        let isLost = main?.isFailure == true && main?.flow.response.neverArrived == true
        return [
            "service": own ?? caller, "failed_service": isLost ? caller ?? own : own ?? caller,
            "exemplars": Self.chosen(found, cells).map { one -> JSON in
                [
                    "labels": JSON(members: one.exemplar.labels.pairs.map { ($0.name, $0.value) }),
                    "time": JSON(time: one.exemplar.timestamp),
                    "seconds": JSON(one.seconds), "code": one.flow.response.text,
                    "is_failure": one.flow.outcome == .failure,
                ]
            },
        ]
    }

    private func service(_ node: Mesh.Node) -> String {
        guard mesh.kind.isOfIstio else { return node.party.name }
        return pattern.replacing(/\{(app|namespace|workload)\}/) { place in
            place.1 == "namespace"
                ? node.party.namespace
                : place.1 == "app" && !node.app.isEmpty ? node.app : node.party.name
        }
    }

    private func exemplars(
        of kind: MetricKind,
        _ matchers: [LabelMatcher],
        _ cells: Slots,
        _ storage: any TrafficStorage
    ) async throws -> [Found] {
        let range = TimeRange(start: cells.range.lowerBound + 1, end: cells.range.upperBound + 1)
        var found: [Found] = []
        for stored in try kind.storedMatchers(for: matchers) {
            for metric in kind.metrics(of: .durations) {
                for (labels, exemplars) in try await storage.exemplars(
                    [.metric(metric.name)] + stored,
                    in: range
                ) {
                    guard let flow = kind.report(of: labels, for: .durations)?.flow,
                        matchers.allMatch(flow.labels)
                    else { continue }
                    let own = exemplars.filter(\.value.isFinite).map {
                        Found(exemplar: $0, seconds: $0.value / metric.unit, flow: flow)
                    }
                    found += own
                    // Reduce the list to save memory, but only when it is long. Each call of `chosen` processes the
                    // whole list, so a call for every series would be slow.
                    if found.count > 4096 { found = Self.chosen(found, cells) }
                }
            }
        }
        return found
    }

    /// Returns, for each cell, the slowest exemplar of a failed request and the slowest exemplar of any other request.
    private static func chosen(_ all: [Found], _ cells: Slots) -> [Found] {
        Dictionary(grouping: all) {
            2 * cells.slot(of: $0.exemplar.timestamp) + ($0.flow.outcome == .failure ? 1 : 0)
        }
        .sorted { $0.key < $1.key }.compactMap { $0.value.max { $0.seconds < $1.seconds } }
    }
}
