package import JSONCoding
package import MetricsModel

extension MetricKind: JSONConvertible {
    /// The maximum number of metrics named like `calls_total` that are checked for span labels.
    private static let maximumCounters = 6

    package var json: JSON { ["id": id, "title": title] }

    /// Returns the kinds of metrics that have samples in `range`, in order of preference.
    package static func all(
        in range: TimeRange,
        of storage: any TrafficStorage
    ) async throws -> [MetricKind] {
        let names = Set(
            try await storage.values(of: Labels.metricName, matching: [], in: range).map {
                ByteString($0)
            }
        )
        func exists(_ kind: MetricKind) -> Bool {
            Mesh.volumes.flatMap(kind.metrics).contains { names.contains(ByteString($0.name)) }
                || kind == .istio && storage.isWholeTenant
                    && Mesh.volumes.map(Recording.name).contains { names.contains(ByteString($0)) }
        }
        // Prefer names that contain `span`, and then names that begin with `calls`. Within each group, prefer longer
        // names, because current OpenTelemetry collectors use the longest of the possible names.
        func rank(_ name: String) -> (Int, Int, String) {
            (name.contains("span") ? 2 : name.hasPrefix("calls") ? 1 : 0, name.count, name)
        }
        var spans: [MetricKind] = []
        for name in names.map(\.string).filter({ spanPrefix(of: $0) != nil }).sorted(by: {
            rank($0) > rank($1)
        })
        .prefix(maximumCounters) {
            for label in ["span_kind", "span.kind"]
            where try await !storage.values(of: label, matching: [.metric(name)], in: range).isEmpty
            {
                spans.append(.spans(name))
                break
            }
        }
        return [.istio, .federatedSums, .recordedRates].filter(exists) + spans
            + [.httpServers, .serviceGraph].filter(exists)
    }
}
