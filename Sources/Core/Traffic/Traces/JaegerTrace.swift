internal import JSONCoding
internal import MetricsModel

/// A trace as the HTTP API of Jaeger returns it; times are microseconds.
struct JaegerTrace {
    private struct Span {
        let service: String
        let operation: String
        let start: Double
        let duration: Double
        let hasFailed: Bool
        /// The service that a client span calls; empty for other spans.
        let peer: String
        var children: [Int] = []

        /// The service to blame: the peer for a client span without children, otherwise the span's own service.
        var culprit: String { children.isEmpty && !peer.isEmpty ? peer : service }
    }

    private let id: String
    private var spans: [Span] = []

    init(_ json: JSON) {
        id = json.text(of: "traceID")
        let services = Dictionary(
            (json["processes"]?.members ?? []).map {
                (ByteString($0.name), $0.value.text(of: "serviceName"))
            }
        ) { first, _ in first }
        let items = json["spans"]?.elements ?? []
        spans = items.map { Self.span($0, of: services[bytesOf: $0.text(of: "processID")] ?? "") }
        let indexes = Dictionary(
            zip(items.map { ByteString($0.text(of: "spanID")) }, items.indices)
        ) {
            first,
            _ in first
        }
        for (index, item) in items.enumerated() {
            guard
                let parent = item["references"]?.elements.lazy.compactMap({
                    indexes[bytesOf: $0.text(of: "spanID")]
                }).first, parent != index
            else { continue }
            spans[parent].children.append(index)
        }
    }

    /// Finds the service that caused the failure of `service`.
    ///
    /// If `ofFailure` is false, finds the service in which `service` spent most of its time instead.
    ///
    /// - Returns: nil if `service` has no matching span.
    func summary(for service: String, ofFailure: Bool) -> TraceSummary? {
        let own = spans.indices.filter {
            ByteString(spans[$0].service) == ByteString(service)
                && (spans[$0].hasFailed || !ofFailure)
        }
        guard let top = own.max(by: { spans[$0].duration < spans[$1].duration }) else { return nil }
        let below = descendants(of: top)
        var summary = TraceSummary(id: id, start: spans[top].start, duration: spans[top].duration)
        if ofFailure {
            let cause = spans[origin(ofErrorIn: top)]
            (summary.cause, summary.operation, summary.isUnanswered) = (
                cause.culprit, cause.operation, cause.culprit != cause.service
            )
            return summary
        }
        let times = below.map { (span: spans[$0], time: ownTime(spans[$0])) }
        let groups = Dictionary(grouping: times) { ByteString($0.span.culprit) }.map {
            (name: $0, time: $1.map(\.time).sum, spans: $1)
        }
        guard let main = groups.max(by: { ($0.time, $0.name) < ($1.time, $1.name) }) else {
            return nil
        }
        summary.cause = main.name.string
        summary.operation = main.spans.max { $0.time < $1.time }?.span.operation ?? ""
        summary.share = main.time / times.map(\.time).sum
        return summary
    }

    /// Finds the span that caused an error by following the failed calls down from `top`.
    ///
    /// At each level, the search takes the failed call that ended last, because the earlier calls may have been
    /// retried.
    private func origin(ofErrorIn top: Int) -> Int {
        var (current, seen) = (top, Set([top]))
        while true {
            let failed = spans[current].children.filter {
                spans[$0].hasFailed && !seen.contains($0)
            }
            guard
                let next = failed.max(by: {
                    spans[$0].start + spans[$0].duration < spans[$1].start + spans[$1].duration
                })
            else {
                // If a client span failed but its server span did not, as in a timeout, blame the server that the
                // client waited for.
                return spans[current].peer.isEmpty
                    ? current : spans[current].children.first ?? current
            }
            seen.insert(next)
            current = next
        }
    }

    /// Returns `top` and all spans below it.
    ///
    /// Each span has only one parent, so the walk could visit a span twice only through a cycle that includes `top`.
    /// Skipping `top` as a child prevents that.
    private func descendants(of top: Int) -> [Int] {
        var (found, next) = ([top], 0)
        while next < found.count {
            found += spans[found[next]].children.filter { $0 != top }
            next += 1
        }
        return found
    }

    /// The time during a span in which none of its child spans ran.
    private func ownTime(_ span: Span) -> Double {
        var (time, reached) = (span.duration, span.start)
        for child in span.children.map({ spans[$0] }).sorted(by: { $0.start < $1.start }) {
            let end = min(child.start + child.duration, span.start + span.duration)
            time -= max(0, end - max(reached, child.start))
            reached = max(reached, end)
        }
        return time
    }

    private static func span(_ json: JSON, of service: String) -> Span {
        let tags = JSON(
            members: (json["tags"]?.elements ?? []).map {
                ($0.text(of: "key"), $0["value"] ?? .null)
            }
        )
        // Envoy names a cluster as `outbound|PORT|SUBSET|HOST`.
        let peers = ["peer.service", "upstream_cluster", "server.address", "db.system"].compactMap {
            tags.text(of: $0).split(separator: "|").last
        }
        return Span(
            service: service,
            operation: json.text(of: "operationName"),
            start: json["startTime"]?.number ?? 0,
            duration: json["duration"]?.number ?? 0,
            hasFailed: [.boolean(true), .string("true")].contains(tags["error"] ?? .null)
                || tags.text(of: "otel.status_code") == "ERROR",
            peer: tags.text(of: "span.kind") == "client" ? peers.first.map(String.init) ?? "" : ""
        )
    }
}
