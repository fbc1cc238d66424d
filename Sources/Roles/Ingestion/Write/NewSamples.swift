internal import ClusterInterface
internal import HeadStorage
internal import MetricsModel
internal import WriteAheadLog

/// The samples of a batch that a head has stored, in the order in which it stored them.
///
/// A sample is identified by its number in the batch; floats are numbered first, then histograms.
struct NewSamples {
    private let batch: WriteBatch
    /// The numbers of the samples, as ranges of consecutive numbers; usually there is only one range.
    private var runs: [Range<Int>] = []
    /// The number of each sample's series.
    private var series: [UInt32] = []
    /// The newly created series, each with the row of the batch that contains its series key.
    private var created: [(series: SeriesReference, row: Int)] = []

    init(of batch: WriteBatch) {
        self.batch = batch
        series.reserveCapacity(batch.sampleCount)
    }

    var count: Int { series.count }

    mutating func removeAll() {
        series.removeAll(keepingCapacity: true)
        (runs, created) = ([], [])
    }

    mutating func add(_ sample: Int, of series: SeriesReference) {
        addRun(sample..<sample + 1)
        self.series.append(series.number)
    }

    /// - Parameter series: The series of each sample, by sample number; not nil for any of `samples`.
    mutating func add(_ samples: Range<Int>, of series: [SeriesReference?]) {
        addRun(samples)
        self.series.append(addingCapacity: samples.count) { numbers in
            for case let one? in series[samples] { numbers.append(one.number) }
        }
    }

    private mutating func addRun(_ samples: Range<Int>) {
        if let last = runs.last, last.upperBound == samples.lowerBound {
            runs[runs.count - 1] = last.lowerBound..<samples.upperBound
        } else if !samples.isEmpty {
            runs.append(samples)
        }
    }

    mutating func noteCreated(_ series: SeriesReference, row: Int) { created.append((series, row)) }

    /// Records in `changes` that the time slots of these samples have changed.
    func note(in changes: inout SampleChanges, number: UInt64) {
        let (floats, histograms) = (batch.timestamps, batch.histograms.timestamps)
        var slot = TimeRange(start: 0, end: 0)
        for run in runs {
            for sample in run {
                let time =
                    sample < floats.count ? floats[sample] : histograms[sample - floats.count]
                if !slot.contains(time) { slot = changes.note(time, number: number) }
            }
        }
    }

    /// The log record of the samples, with the keys of series that the segment has not defined yet.
    func record(
        of head: inout Head,
        segment: UInt64,
        with encoder: inout LogRecordEncoder
    ) -> (bytes: [UInt8], definitionsSize: Int) {
        define(in: segment, of: &head, with: &encoder)
        var next = 0
        for run in runs {
            let references = series[next..<next + run.count]
            next += run.count
            if batch.isPlain {
                encoder.add(
                    references: references,
                    timestamps: batch.timestamps[run],
                    values: batch.values[run]
                )
            } else {
                for (sample, series) in zip(run, references) {
                    add(sample, of: series, to: &encoder)
                }
            }
        }
        let size = encoder.definitionsSize
        return (encoder.finish(tenant: batch.tenant), size)
    }

    private func define(
        in segment: UInt64,
        of head: inout Head,
        with encoder: inout LogRecordEncoder
    ) {
        var created = created[...]
        head.introduce(series, in: segment) { series, head in
            // Take the key from the batch if possible, because getting it from the head means rebuilding it.
            let key =
                created.first?.series == series
                ? batch.keys[batch.keyRange(ofRow: created.removeFirst().row)]
                : head.key(of: series).key[...]
            let fingerprint = head.fingerprint(of: series)
            key.withUnsafeBufferPointer {
                encoder.define(series.number, fingerprint: fingerprint, key: $0)
            }
        }
    }

    private func add(_ sample: Int, of series: UInt32, to encoder: inout LogRecordEncoder) {
        let histogram = sample - batch.timestamps.count
        guard histogram >= 0 else {
            return encoder.add(
                reference: series,
                timestamp: batch.timestamps[sample],
                value: batch.values[sample],
                start: batch.startTimestamps.isEmpty ? 0 : batch.startTimestamps[sample]
            )
        }
        let starts = batch.histograms.startTimestamps
        encoder.add(
            reference: series,
            timestamp: batch.histograms.timestamps[histogram],
            histogram: batch.histograms.values[histogram],
            start: starts.isEmpty ? 0 : starts[histogram]
        )
    }
}
