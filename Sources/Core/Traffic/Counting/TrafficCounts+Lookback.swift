internal import MetricsModel

extension TrafficCounts {
    /// The maximum number of targets that are looked up one by one; with more, one is assumed to have resumed.
    private static let maximumLookups = 100

    /// Whether a series that seems to be new may only have paused.
    func needsLongerLookback(
        of sources: [[LabelMatcher]],
        in storage: any TrafficStorage
    ) async -> Bool {
        hasUnexplainedBirths ? true : await hasResumedTarget(of: sources, in: storage)
    }

    /// Whether any of ``newTargets`` has samples in the day before the slots.
    ///
    /// The result is false if that day cannot be read, so that alerts keep working while the store is unavailable.
    func hasResumedTarget(
        of sources: [[LabelMatcher]],
        in storage: any TrafficStorage
    ) async -> Bool {
        let day =
            slots.range.lowerBound - Births.longestGap...slots.range.lowerBound
            - CountingTimes.usualLookback
        for source in sources where !newTargets.isEmpty {
            if (try? await hasSamplesOfNewTargets(source, in: day, storage)) == true { return true }
        }
        return false
    }

    private func hasSamplesOfNewTargets(
        _ source: [LabelMatcher],
        in span: ClosedRange<Int64>,
        _ storage: any TrafficStorage
    ) async throws -> Bool {
        var targets = Array(newTargets.keys)
        // Most new targets have a new name, so one lookup of all names rules them out.
        for label in ["pod", "instance"]
        where targets.contains(where: { $0.value(of: label) != nil }) {
            let known = Set(
                try await storage.values(of: label, matching: source, in: TimeRange(after: span))
                    .map { ByteString($0) }
            )
            targets = targets.filter {
                $0.value(of: label).map { known.contains(ByteString($0)) } ?? true
            }
        }
        guard targets.count <= Self.maximumLookups else { return true }
        let selectors = targets.sorted().map {
            source + $0.pairs.map { LabelMatcher(name: $0.name, equals: $0.value) }
        }
        return try await storage.hasSamples(selectors, in: span)
    }
}
