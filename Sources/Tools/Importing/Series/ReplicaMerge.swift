internal import MetricsModel

/// Merges the series of HA replicas, which scrape the same target at different times, into one series.
///
/// Keeping all samples would double `count_over_time` and `sum_over_time`. So each replica only fills the gaps left by
/// the replicas before it in the list.
///
/// Whether a sample fills a gap depends only on the neighbouring samples and on the scrape interval of the sample's own
/// replica. As a result, merging the same replicas into the result a second time adds nothing.
struct ReplicaMerge {
    /// The time range of the samples; times outside it are unknown and do not count as gaps.
    let range: TimeRange
    /// Whether the series' metric name suggests that it is a counter.
    let isNamedAsCounter: Bool

    /// The scrape interval in milliseconds that is assumed for a replica that has only one sample.
    fileprivate static let assumedInterval: Int64 = 60_000
    private static let counterSuffixes = ["_total", "_count", "_sum", "_bucket"]

    init(_ labels: Labels, range: TimeRange) {
        self.range = range
        let name = labels.name.utf8
        isNamedAsCounter = Self.counterSuffixes.contains {
            name.reversed().starts(with: $0.utf8.reversed())
        }
    }

    /// Returns the samples of `replicas` that should be added to `stored`.
    ///
    /// All inputs must be sorted by time.
    func additions(to stored: SampleColumns, from replicas: [SampleColumns]) -> SampleColumns {
        let lines = replicas.map(Line.init)
        var (all, added) = (stored, SampleColumns())
        var contributors = stored.isEmpty ? 0 : 1
        for (index, var replica) in replicas.enumerated() {
            let failures = lines[index].markers(contradictedBy: lines, except: index)
            if !failures.isEmpty { replica.removeAll(where: failures.has) }
            if !all.isEmpty {
                let times = filling(
                    Line(all),
                    with: failures.isEmpty ? lines[index] : Line(replica)
                )
                guard !times.isEmpty else { continue }
                replica.removeAll { !times.has($0) }
            }
            contributors += 1
            all.append(replica)
            all.putInOrder { _ in }
            added.append(replica)
        }
        added.putInOrder { _ in }
        // A reset hint refers to the previous histogram of the same replica, so it is invalid once replicas are mixed.
        for index in added.histograms.values.indices
        where contributors > 1 && added.histograms.values[index].resetHint != .gauge {
            added.histograms.values[index].resetHint = .unknown
        }
        return added
    }

    /// The timestamps of the samples of `replica` that lie in gaps of `kept`.
    private func filling(_ kept: Line, with replica: Line) -> [Int64] {
        let interval = replica.interval
        let isCounter = isNamedAsCounter || replica.isCounter
        var times: [Int64] = []
        for next in 0...kept.times.count {
            let before = next > 0 ? kept.times[next - 1] : nil
            let after = next < kept.times.count ? kept.times[next] : nil
            let isInner = before != nil && after != nil
            let length = (after ?? range.end) - (before ?? range.start)
            guard length > interval + (isInner ? interval / 2 : interval / 10) else { continue }
            // Use only samples that are at least half an interval away from the edges of the gap. A timestamp marks
            // only the start of a scrape. So if two replicas have samples close in time, the sample with the earlier
            // timestamp may hold the later value.
            let first = before.map { time in
                replica.times.partitioningIndex { $0 - time > interval / 2 }
            }
            let end = after.map { time in
                replica.times.partitioningIndex { time - $0 < max(1, interval / 2) }
            }
            let run = (first ?? 0)..<max(first ?? 0, end ?? replica.times.count)
            guard !run.isEmpty else { continue }
            if isInner, isCounter,
                replica.invents(resetWith: run, between: kept.values[next - 1], kept.values[next])
            {
                continue
            }
            times += replica.times[run]
        }
        return times
    }
}

/// The float and histogram samples of a series as one sequence of numbers; a histogram is represented by its count.
private struct Line {
    let times: [Int64]
    let values: [Double]
    private let hasCountingHistograms: Bool

    init(_ samples: SampleColumns) {
        var floats = SampleColumns(timestamps: samples.timestamps, values: samples.values)
        for (time, histogram) in zip(samples.histograms.timestamps, samples.histograms.values) {
            let value = histogram.isStaleMarker ? StaleMarker.value : histogram.count
            floats.append(timestamp: time, value: value)
        }
        if !samples.histograms.isEmpty { floats.putInOrder { _ in } }
        (times, values) = (floats.timestamps, floats.values)
        hasCountingHistograms = samples.histograms.values.contains {
            $0.resetHint != .gauge && !$0.isStaleMarker
        }
    }

    /// The scrape interval in milliseconds, estimated as the median of a subset of the distances between samples.
    var interval: Int64 {
        let distances = stride(from: 1, to: times.count, by: max(1, times.count / 64))
            .map { times[$0] - times[$0 - 1] }.sorted()
        return distances.isEmpty
            ? ReplicaMerge.assumedInterval : distances[(distances.count - 1) / 2]
    }

    /// Whether the values behave like those of a counter.
    var isCounter: Bool {
        hasCountingHistograms || !zip(values, values.dropFirst()).contains { $0 > $1 }
    }

    /// The times of this replica's staleness markers that are contradicted by another replica.
    ///
    /// A marker is contradicted if another replica has a real sample of the series within about one scrape interval
    /// after the marker.
    func markers(contradictedBy lines: [Line], except own: Int) -> [Int64] {
        let markers = times.indices.filter { StaleMarker.isMarker(values[$0]) }.map { times[$0] }
        guard !markers.isEmpty else { return [] }
        let others = lines.indices.filter { $0 != own }.map { (lines[$0], lines[$0].interval) }
        return markers.filter { time in
            others.contains { other, interval in
                let next = other.times.partitioningIndex { $0 >= time }
                return next < other.times.count && !StaleMarker.isMarker(other.values[next])
                    && other.times[next] - time <= interval + interval / 10
            }
        }
    }

    /// Whether filling a gap with this replica's samples would create a counter reset that this replica does not have.
    ///
    /// A false reset of this kind means that the replicas count different things. For example, each Prometheus replica
    /// has its own values for the metrics that describe Prometheus itself.
    ///
    /// `run` holds the indexes of the samples to insert, and `before` and `after` are the values on either side of the
    /// gap.
    func invents(resetWith run: Range<Int>, between before: Double, _ after: Double) -> Bool {
        let (first, last) = (run.lowerBound, run.upperBound - 1)
        let risesInto = first > 0 && values[first - 1] <= values[first]
        let risesOutOf = last + 1 < values.count && values[last] <= values[last + 1]
        return (values[first] < before && risesInto) || (after < values[last] && risesOutOf)
    }
}
