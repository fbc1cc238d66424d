internal import MetricsModel
internal import PromQL

/// All samples of the `load` blocks so far.
struct LoadedSamples {
    struct Sample {
        var value: SampleValue
        /// The start timestamp of the sample in milliseconds; 0 if unknown.
        var startTimestamp: Int64
    }

    private var series: [Labels: [Int64: Sample]] = [:]

    /// Adds the samples of a `load` block.
    ///
    /// - Throws: An error with the line, if a series already has another value at the same time.
    mutating func add(_ load: ScriptLoad, script: String) throws(ScriptError) {
        var added = load.series
        if load.buildsHistograms { added += ClassicHistograms(load).converted() }
        for series in added {
            do throws(SyntaxFault) {
                try add(series, step: load.step)
            } catch {
                throw ScriptError(script: script, line: series.line, reason: error.reason)
            }
        }
    }

    /// The series sorted by labels, with the reset hints that a storage adds.
    func columns() -> [SeriesSamples] {
        series.map { labels, samples in
            var columns = SampleColumns()
            for (time, sample) in samples.sorted(by: { $0.key < $1.key }) {
                columns.append(time, sample)
            }
            columns.dropUnknownStartTimestamps()
            columns.histograms.fillResetHints(breaks: columns.timestamps)
            return SeriesSamples(labels: labels, samples: columns)
        }.sorted { $0.labels < $1.labels }
    }

    private mutating func add(_ added: ScriptLoad.Series, step: Int64) throws(SyntaxFault) {
        var samples = series[added.labels] ?? [:]
        for (index, point) in added.points.enumerated() {
            let value: SampleValue
            switch point {
            case .gap: continue
            case .float(let number): value = .float(number)
            case .histogram(let histogram): value = .histogram(histogram.value)
            }
            let time = Int64(index) * step
            var sample = Sample(value: value, startTimestamp: 0)
            if !added.startOffsets.isEmpty, let offset = added.startOffsets[index] {
                sample.startTimestamp = time + offset
            }
            if let old = samples[time], !old.value.isIdentical(to: value) {
                throw SyntaxFault(
                    reason: "\(added.labels) already has another value at \(time) ms"
                )
            }
            samples[time] = sample
        }
        if !samples.isEmpty { series[added.labels] = samples }
    }
}

extension SampleColumns {
    /// Appends a sample that is later than all others.
    fileprivate mutating func append(_ time: Int64, _ sample: LoadedSamples.Sample) {
        switch sample.value {
        case .float(let value):
            timestamps.append(time)
            values.append(value)
            startTimestamps.append(sample.startTimestamp)
        case .histogram(let value):
            histograms.timestamps.append(time)
            histograms.values.append(value)
            histograms.startTimestamps.append(sample.startTimestamp)
        }
    }

    fileprivate mutating func dropUnknownStartTimestamps() {
        if startTimestamps.allSatisfy({ $0 == 0 }) { startTimestamps = [] }
        if histograms.startTimestamps.allSatisfy({ $0 == 0 }) { histograms.startTimestamps = [] }
    }
}
