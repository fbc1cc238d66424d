internal import MetricsModel
internal import RemoteWrite

extension WriteScratch {
    /// Reads the HA cluster and replica of a request from the labels of its first series; nil if either label is
    /// absent.
    ///
    /// - Throws: ``PushError/invalidHALabel(name:problem:)`` if the value of either label cannot be saved in the store.
    func claim(
        by labels: HALabels,
        tenant: TenantID,
        now: Int64,
        maximumLabels: Int
    ) throws(PushError) -> HAClaim? {
        guard !series.rows.isEmpty else { return nil }
        do throws(SeriesKeyError) {
            try series.canonicalise(row: 0, maximumLabels: maximumLabels)
        } catch {
            // The first series is invalid. It is refused later, with a reason for the client.
            return nil
        }
        let values = series.values(of: [labels.cluster, labels.replica], ofRow: 0)
        guard let cluster = try Self.text(values[0], of: labels.cluster),
            let replica = try Self.text(values[1], of: labels.replica)
        else { return nil }
        return HAClaim(
            cluster: HAClusterID(tenant: tenant, cluster: cluster),
            replica: replica,
            // Clamp the time, so that a sample from the future does not keep its replica elected.
            newestSample: newestSample.map { min($0, now) }
        )
    }

    private static func text(
        _ value: DecodedWriteRequest.LabelValue,
        of name: [UInt8]
    ) throws(PushError) -> String? {
        let problem: String
        switch value {
        case .absent: return nil
        case .notText: problem = "is not valid UTF-8"
        case .text(let text):
            guard !HAClusterID.isName(text) else { return text }
            let limit = HAClusterID.maximumNameSize
            problem =
                text.utf8.count > limit
                ? "has \(text.utf8.count) bytes, limit \(limit)" : "has the character NUL"
        }
        throw .invalidHALabel(
            name: ShortText.prefix(of: String(decoding: name, as: UTF8.self), bytes: 100),
            problem: problem
        )
    }

    /// The time of the newest sample of any series; histograms count only if there are no floats.
    private var newestSample: Int64? {
        series.timestamps.max() ?? series.histograms.lazy.map(\.timestamp).max()
    }
}
