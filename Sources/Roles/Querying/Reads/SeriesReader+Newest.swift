internal import ClusterInterface
package import MetricsModel
package import PromQL

/// The newest sample of a series.
package struct NewestSample: Sendable {
    package let labels: Labels
    /// Milliseconds since the Unix epoch.
    package let timestamp: Int64
    package let value: SampleValue

    package init(labels: Labels, timestamp: Int64, value: SampleValue) {
        self.labels = labels
        self.timestamp = timestamp
        self.value = value
    }
}

extension SeriesReader {
    /// Reads the newest sample of each series that matches any of the selectors, sorted by metric name, sample type and
    /// labels.
    ///
    /// Series are omitted if they have no recent sample, have ended, or have no metric name. Only a part of the result
    /// is in memory at a time.
    ///
    /// - Parameters:
    ///   - now: The current time in milliseconds since the Unix epoch.
    ///   - rename: Returns the labels under which a sample is sorted and passed on. If several samples of the same type
    ///     get the same labels, only the newest is passed on.
    ///   - newFile: See ``readSeries(of:matching:in:newFile:_:)``, which also describes `take`, the result and the
    ///     errors.
    package func newestSamples(
        of tenants: TenantSet,
        matching selectors: [[LabelMatcher]],
        at now: Int64,
        labels rename: @escaping @Sendable (NewestSample) -> Labels = { $0.labels },
        newFile: @escaping @Sendable () throws -> any ScratchFile,
        _ take: @escaping @Sendable (NewestSample) throws -> Void
    ) async throws -> [String] {
        guard !selectors.isEmpty else { return [] }
        let range = TimeRange(start: now - settings.lookbackDelta, end: now + 1)
        let deltas = DeltaWarning()
        let warnings = try await reading(.series, tenants, selectors, in: range, newFile: newFile) {
            read in
            // A series may match several selectors; the sorter merges such duplicates.
            let sorter = self.sorter(read)
            for matchers in selectors {
                try await self.run(read, matchers) { labels, samples in
                    guard !labels.name.isEmpty, let sample = samples.newest(in: range, of: labels)
                    else {
                        return
                    }
                    deltas.note(labels)
                    let renamed = rename(sample)
                    let key = renamed.setting(Self.firstLabel, to: renamed.name)
                        .setting(Self.secondLabel, to: sample.kindRank)
                    try sorter.add(key, sample.columns)
                }
            }
            let frame = SeriesPass.Frame(tenant: tenants.tenants[0], range: range)
            let pass = SeriesPass(frame: frame, recent: try sorter.finish())
            try await self.run(pass, .sorted, read) { labels, samples in
                let labels = labels.setting(Self.firstLabel, to: "").setting(
                    Self.secondLabel,
                    to: ""
                )
                if let sample = samples.newest(in: range, of: labels) { try take(sample) }
            }
        }
        return warnings + deltas.texts(advice: "federate a recorded rate instead")
    }

    /// Temporary label names that sort before all others, so that series are sorted by metric name and then by sample
    /// type.
    private static let firstLabel = "\u{1}"
    private static let secondLabel = "\u{2}"
}

extension NewestSample {
    /// A sort key that puts floats first, then histograms with custom bounds, then all other histograms.
    fileprivate var kindRank: String {
        switch value {
        case .float: "1"
        case .histogram(let histogram): histogram.usesCustomBounds ? "2" : "3"
        }
    }

    fileprivate var columns: SampleColumns {
        var columns = SampleColumns()
        switch value {
        case .float(let value):
            columns.append(timestamp: timestamp, value: value, start: 0)
        case .histogram(let value):
            columns.histograms.append(timestamp: timestamp, value: value, start: 0)
        }
        return columns
    }
}

extension SampleColumns {
    /// The last sample in the range; nil if there is none, or if it marks the end of the series.
    fileprivate func newest(in range: TimeRange, of labels: Labels) -> NewestSample? {
        let float = timestamps.lastIndex(where: range.contains)
        let histogram = histograms.timestamps.lastIndex(where: range.contains)
        if let histogram,
            float.map({ timestamps[$0] < histograms.timestamps[histogram] }) ?? true
        {
            let value = histograms.values[histogram]
            guard !value.isStaleMarker else { return nil }
            return NewestSample(
                labels: labels,
                timestamp: histograms.timestamps[histogram],
                value: .histogram(value)
            )
        }
        guard let float, !StaleMarker.isMarker(values[float]) else { return nil }
        return NewestSample(
            labels: labels,
            timestamp: timestamps[float],
            value: .float(values[float])
        )
    }
}
