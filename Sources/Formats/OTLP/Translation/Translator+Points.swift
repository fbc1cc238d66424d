internal import MetricsModel
internal import RemoteWrite

/// Adds the samples and exemplars of the data point that was read last.
extension Translator {
    private typealias Timing = SeriesOutput.Timing

    /// The maximum age in milliseconds of a series that gets a sample of 0 at its start time, as in Mimir.
    ///
    /// The age is the point's timestamp minus its start time. An older series is assumed to have been sent before.
    private static var maximumAgeForZero: Int64 { 300_000 }

    /// Adds all samples of the point, or none if it is refused.
    mutating func addPoint(of metric: Metric) throws(Fault) {
        try budget.spend(metricLabels.work)
        try keys.build(point.attributes.items, metricLabels.labels)
        if !exemplars.isEmpty { exemplars.removeAll(keepingCapacity: true) }
        if !point.exemplars.isEmpty { try readExemplars(of: metric) }
        if !metric.isDelta {
            choice?.offer(
                keys.key.bytes,
                time: point.time,
                start: metric.type == .gauge ? 0 : point.start
            )
        }
        var timing = Timing(time: point.time, start: point.start, isDelta: metric.isDelta)
        timing.addsZero = options.addsZeroAtStart && hasJustBegunCounting(metric)
        switch metric.kind {
        case .gauge, .sum:
            if point.value == nil, !point.isStale { try noteMissingValue(of: metric) }
            try add(keys.key.bytes, point.value ?? 0, timing)
        case .exponentialHistogram: try add(point.exponentialHistogram(), timing)
        case .histogram where options.convertsHistogramsToNHCB:
            try add(point.customHistogram(), timing)
        case .histogram: return try addClassicHistogram(timing)
        case .summary: return try addSummary(timing)
        }
        for index in exemplars.indices { output.add(exemplars[index].exemplar) }
    }

    /// Handles a point without a value.
    ///
    /// A point that came as JSON is refused. In JSON, a missing value means that its member name is misspelt, or that
    /// NaN was written as `null`. A point that came as protobuf is stored as 0, as in Prometheus, and this method adds
    /// a warning.
    @inline(never)
    private mutating func noteMissingValue(of metric: Metric) throws(Fault) {
        if encoding == .json { throw .refused(.valueMissing) }
        warn("metric \(metric.name.quoted): a point without a value is stored as 0")
    }

    private func hasJustBegunCounting(_ metric: Metric) -> Bool {
        metric.type != .gauge && !metric.isDelta && !point.isStale && point.start != 0
            && (1...Self.maximumAgeForZero).contains(point.time - point.start)
    }

    @inline(__always)
    private mutating func add(_ key: Bytes, _ value: Double, _ timing: Timing) throws(Fault) {
        try output.add(key, point.isStale ? StaleMarker.value : value, timing, budget: &budget)
    }

    private mutating func add(_ histogram: Histogram, _ timing: Timing) throws(Fault) {
        var histogram = histogram
        if timing.isDelta { histogram.resetHint = .gauge }
        // Charge for each bucket, because a count that takes one byte in the request takes twelve in memory.
        try budget.spend(WorkBudget.ofBucket * histogram.elementCount)
        try output.add(keys.key.bytes, histogram, timing, budget: &budget)
    }

    private mutating func addClassicHistogram(_ timing: Timing) throws(Fault) {
        // Refuse a delta point whose bounds do not ascend. Buckets with a repeated bound would have the same `le`, so
        // their deltas would be added up.
        guard !timing.isDelta || point.hasAscendingBounds else { throw .refused(.invalidBounds) }
        partKeys.begin(point: keys.key.bytes, boundName: "le")
        if let sum = point.sum { try add(partKeys.key(suffix: "_sum"), sum, timing) }
        try add(partKeys.key(suffix: "_count"), Double(point.count), timing)
        partKeys.use(suffix: "_bucket")
        let boundCount = min(point.bounds.count, point.counts.count)
        if !exemplars.isEmpty { sortExemplars(intoBuckets: boundCount) }
        let infinity = Double.infinity.bitPattern
        var (below, nextExemplar) = (0.0, 0)
        for bucket in 0...boundCount {
            let bound = bucket < boundCount ? point.bounds[bucket] : infinity
            below = bucket < boundCount ? below + Double(point.counts[bucket]) : Double(point.count)
            try add(partKeys.key(bound: bound, position: bucket, budget: &budget), below, timing)
            // The loop's final iteration adds the +Inf bucket. If the client has sent +Inf as an explicit bound, stop
            // at that bound instead, so that the bucket is not added twice.
            let isLast = bound == infinity
            while nextExemplar < exemplars.count, isLast || exemplars[nextExemplar].bucket == bucket
            {
                output.add(exemplars[nextExemplar].exemplar)
                nextExemplar += 1
            }
            if isLast { break }
        }
    }

    private mutating func addSummary(_ timing: Timing) throws(Fault) {
        partKeys.begin(point: keys.key.bytes, boundName: "quantile")
        try add(partKeys.key(suffix: "_sum"), point.sum ?? 0, timing)
        try add(partKeys.key(suffix: "_count"), Double(point.count), timing)
        partKeys.use(suffix: "")
        // Quantiles are not cumulative, so they get no zero sample at the start time.
        let quantileTiming = Timing(time: timing.time, start: timing.start)
        for position in point.bounds.indices {
            let key = try partKeys.key(
                bound: point.bounds[position],
                position: position,
                budget: &budget
            )
            try add(key, point.quantileValues[position], quantileTiming)
        }
    }

    @inline(never)
    private mutating func readExemplars(of metric: Metric) throws(Fault) {
        if point.hasTooManyExemplars {
            warn(
                "metric \(metric.name.quoted): only \(DataPoint.maximumExemplars) exemplars of a point are stored"
            )
        }
        for message in point.exemplars {
            let limit = limits.maximumExemplars
            guard exemplarCount < limit else {
                return warn("only \(limit) exemplars of a request are stored")
            }
            exemplarCount += 1
            do {
                exemplars.append(
                    (0, try exemplarReader.read(message, pointTime: point.time, budget: &budget))
                )
            } catch {
                let refusal = try error.refusal()
                warn("metric \(metric.name.quoted): an exemplar is left out: \(refusal)")
            }
        }
    }

    /// Assigns each exemplar to the first bucket whose bound is not below its value; exemplars may arrive in any order.
    private mutating func sortExemplars(intoBuckets boundCount: Int) {
        for index in exemplars.indices {
            var (low, high) = (0, boundCount)
            while low < high {
                let middle = (low + high) / 2
                if exemplars[index].exemplar.value <= Double(bitPattern: point.bounds[middle]) {
                    high = middle
                } else {
                    low = middle + 1
                }
            }
            exemplars[index].bucket = low
        }
        exemplars.sort { $0.bucket < $1.bucket }
    }
}
