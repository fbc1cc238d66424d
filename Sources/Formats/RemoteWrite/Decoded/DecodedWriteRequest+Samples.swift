/// The methods with which the request scanners fill the sample columns.
extension DecodedWriteRequest {
    /// The maximum size in bytes of the body, and of the label bytes that are assembled from symbols.
    ///
    /// With this limit, all offsets stay below 2³² even if the side buffer grows to twice this size.
    static let maximumBodySize = 1 << 30

    /// Returns `start` if it is a valid start timestamp, or 0 if it is after its sample or before 1970.
    @inline(__always)
    static func start(_ start: Int64, at timestamp: Int64) -> Int64 {
        start > 0 && start <= timestamp ? start : 0
    }

    /// Records the start timestamp of the next sample.
    @inline(__always)
    mutating func appendStart(_ start: Int64) {
        guard startTimestamps.isEmpty else {
            // The column already has an entry for every earlier sample, because it is padded after each series.
            startTimestamps.append(start)
            return
        }
        guard start != 0 else { return }
        padStarts()
        startTimestamps.append(start)
    }

    /// Applies a series' created timestamp to its samples and histograms that have no start timestamp of their own.
    ///
    /// - Parameter created: The created timestamp in milliseconds; 0 if unknown.
    mutating func fillStarts(
        _ created: Int64,
        from first: Int,
        histogramsFrom firstHistogram: Int
    ) {
        guard created > 0 else { return }
        for sample in first..<timestamps.count {
            let start = Self.start(created, at: timestamps[sample])
            guard start != 0 else { continue }
            padStarts()
            if startTimestamps[sample] == 0 { startTimestamps[sample] = start }
        }
        guard firstHistogram < histogramMessages.count else { return }
        while histogramStarts.count < firstHistogram { histogramStarts.append(0) }
        while histogramStarts.count < histogramMessages.count { histogramStarts.append(created) }
    }

    /// Pads `startTimestamps` with zeros to the length of `timestamps`.
    @inline(never)
    mutating func padStarts() {
        while startTimestamps.count < timestamps.count { startTimestamps.append(0) }
    }

    /// Sorts the samples from `first` on by time; samples with equal times keep their order.
    mutating func sortSamples(from first: Int) {
        let order = (first..<timestamps.count).sorted { left, right in
            let (earlier, later) = (timestamps[left], timestamps[right])
            return earlier != later ? earlier < later : left < right
        }
        let times = order.map { timestamps[$0] }
        let numbers = order.map { values[$0] }
        timestamps.replaceSubrange(first..., with: times)
        values.replaceSubrange(first..., with: numbers)
        guard !startTimestamps.isEmpty else { return }
        let starts = order.map { startTimestamps[$0] }
        startTimestamps.replaceSubrange(first..., with: starts)
    }
}
