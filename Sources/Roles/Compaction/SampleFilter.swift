public import MetricsModel

/// Decides which samples a merge drops.
public struct SampleFilter: Sendable {
    /// A filter that drops no samples.
    public static let keepAll = SampleFilter { _, _ in [] }

    private let dropped: @Sendable (Labels, Fingerprint) -> [TimeRange]
    private let onDrop: @Sendable (Labels, SampleColumns) -> Void

    /// - Parameters:
    ///   - dropped: Returns the time ranges in which a series loses its samples; called once per series and merge.
    ///   - onDrop: Called for each series that may lose samples, with all of its samples. If a merge splits a series
    ///     over several blocks, both closures are called for each part instead.
    public init(
        _ dropped: @escaping @Sendable (Labels, Fingerprint) -> [TimeRange],
        onDrop: @escaping @Sendable (Labels, SampleColumns) -> Void = { _, _ in }
    ) {
        self.dropped = dropped
        self.onDrop = onDrop
    }

    /// Removes the samples that the filter drops, and the exemplars of the same times.
    func apply(
        to columns: inout SampleColumns,
        and exemplars: inout [Exemplar],
        of labels: Labels,
        _ fingerprint: Fingerprint
    ) {
        let ranges = dropped(labels, fingerprint)
        guard !ranges.isEmpty else { return }
        onDrop(labels, columns)
        columns.removeAll { time in ranges.contains { $0.contains(time) } }
        exemplars.removeAll { exemplar in ranges.contains { $0.contains(exemplar.timestamp) } }
    }
}
