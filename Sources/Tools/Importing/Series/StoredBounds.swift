internal import ClusterInterface
internal import MetricsModel

/// Records how a day's stored series spell their `le` and `quantile` values.
///
/// Prometheus 2 keeps `le="1"`, and Prometheus 3 normalises it to `le="1.0"`. If both spellings were stored, queries
/// would count the bucket twice.
struct StoredBounds {
    private static let names = ["le", "quantile"]

    private let seed = TenantSeed(.anonymous)
    /// The stored spelling of each bound, keyed by the fingerprint of the series with the bound normalised.
    ///
    /// The value is an empty string if the store has several spellings.
    private var spellings: [Fingerprint: String] = [:]

    init(of day: ImportDay, in store: (any ImportStore)?) async throws {
        let blocks = try await store?.blocks(of: day.tenant, overlapping: day.taken) ?? []
        var stored = try await StoredSeries(
            blocks,
            in: store,
            deletions: .none
        )
        try await stored.visitSeries(inBlocksWith: Self.names) { labels in
            guard let (_, text, key) = bound(of: labels) else { return }
            spellings[key] = spellings[key, default: text] == text ? text : ""
        }
    }

    /// Returns `labels` with the `le` or `quantile` value spelled as in the store; nil if no respelling applies.
    func respelled(_ labels: Labels) -> Labels? {
        guard !spellings.isEmpty, let (name, text, key) = bound(of: labels),
            let stored = spellings[key], !stored.isEmpty, stored != text
        else { return nil }
        return labels.setting(name, to: stored)
    }

    private func bound(of labels: Labels) -> (name: String, text: String, key: Fingerprint)? {
        for name in Self.names {
            guard let text = labels.value(of: name), let number = Double(text) else { continue }
            let usual = labels.setting(name, to: FloatText.openMetrics(number))
            return (name, text, Fingerprint(seed: seed, labels: usual))
        }
        return nil
    }
}
