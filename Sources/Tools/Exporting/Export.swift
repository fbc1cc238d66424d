package import MetricsModel
package import RemoteReading

/// Copies the samples of a tenant from a server into files, one UTC day after the other.
///
/// It reads as a query does, so it includes unflushed samples and excludes deleted or expired ones.
package struct Export {
    /// A summary of the exported data.
    package struct Summary: Sendable, Equatable {
        package var sampleCount = 0
        package var size = 0
        /// The time range from the first sample to just after the last one.
        package var range = TimeRange(start: 0, end: 0)
        /// Warnings about data that the server could not return, and about samples that the format cannot hold.
        package var warnings: [String] = []
        package var notes: [String] = []
    }

    private let server: ReadServer
    private let selectors: [[LabelMatcher]]
    private let range: TimeRange
    /// Whether deltas are written as counters.
    package var writesRunningTotals = false

    /// - Parameter selectors: The selectors of the series to export. A series must match at least one; if the list is
    ///   empty, all series are exported.
    package init(from server: ReadServer, selectors: [[LabelMatcher]], range: TimeRange) {
        self.server = server
        self.selectors = selectors
        self.range = range
    }

    /// Runs the export; if it fails or is cancelled, the partial output is discarded.
    ///
    /// - Parameters:
    ///   - now: The current time in milliseconds since the Unix epoch.
    ///   - progress: Called with the start of the current day, and the completed fraction from 0 to 1.
    package func run(
        into output: any ExportOutput,
        now: Int64,
        progress: (Int64, Double) -> Void = { _, _ in }
    ) async throws -> Summary {
        do {
            var summary = try await copy(into: output, now: now, progress)
            guard output.sampleCount > 0 else {
                let reasons = summary.warnings + (summary.range.isEmpty ? [] : output.notes)
                throw ExportError(
                    (["there are no samples to export; check --tenant, --match, --start and --end"]
                        + reasons).joined(separator: "\n")
                )
            }
            try output.finish()
            summary.sampleCount = output.sampleCount
            summary.size = output.size
            summary.notes += output.notes
            if output.omittedCount > 0 {
                summary.warnings.append(
                    "the format cannot hold \(output.omittedCount) of the samples"
                )
            }
            return summary
        } catch {
            output.discard()
            throw error
        }
    }

    private func copy(
        into output: any ExportOutput,
        now: Int64,
        _ progress: (Int64, Double) -> Void
    ) async throws -> Summary {
        let plan = try await server.plan(range, now: now)
        var summary = Summary(warnings: plan.warnings, notes: plan.notes)
        let reader = HistoryReader(
            server,
            selectors: selectors,
            readsExemplars: output.holdsAnnotations
        )
        let total = Double(plan.days.reduce(0) { $0 + $1.work })
        var done = 0.0
        var metadata = MetadataQueue()
        var hasDeltas = false
        var totals = RunningTotals()
        for day in plan.days {
            func report(_ share: Double) {
                progress(day.range.start, (done + share * Double(day.work)) / total)
            }
            report(0)
            if output.holdsAnnotations {
                do {
                    metadata.add(try await server.metadata(in: day.range))
                } catch let failure as ReadFailure {
                    let text = "metadata is missing: \(failure)"
                    if !summary.warnings.contains(where: { $0.hasPrefix("metadata") }) {
                        summary.warnings.append(text)
                    }
                }
            }
            try await reader.read(day.range, progress: report) { series in
                var series = series
                if writesRunningTotals, series.labels.areOfDeltas {
                    totals.convert(
                        &series,
                        earliest: day.range.start - day.range.start % 86_400_000
                    )
                }
                for times in [series.samples.timestamps, series.samples.histograms.timestamps] {
                    guard let first = times.first, let last = times.last else { continue }
                    summary.range = summary.range.union(TimeRange(start: first, end: last + 1))
                }
                for entry in metadata.take(for: series.labels) { output.add(entry) }
                try output.add(series)
                hasDeltas = hasDeltas || series.labels.areOfDeltas
            }
            try output.endDay()
            done += Double(day.work)
        }
        if totals.omittedCount > 0 {
            summary.warnings.append(
                "the running totals lack \(totals.omittedCount) of the deltas, which are not finite"
            )
        }
        if hasDeltas {
            summary.notes.append(
                "some series are deltas; for another store, give --running-totals, or query them with sum_over_time"
            )
        }
        if let failure = reader.exemplarFailure {
            summary.warnings.append("the server gives no exemplars: \(failure)")
        }
        return summary
    }
}
