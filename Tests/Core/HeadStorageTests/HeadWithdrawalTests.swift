import MetricsModel
import TestSupport
import Testing

@testable import HeadStorage

/// Appends, withdrawals and cuts in random order, compared with a dictionary.
@Suite struct HeadWithdrawalTests {
    @Test(arguments: 1...30 as ClosedRange<UInt64>)
    func `a withdrawn sample leaves no trace`(seed: UInt64) throws {
        var (random, settings) = (SeededGenerator(seed: seed), HeadSettings())
        (settings.samplesPerChunk, settings.windowDuration) = (4, 50)
        var head = Head(settings: settings)
        let (labels, fingerprint) = (Labels([("__name__", "m")]), Fingerprint(high: 1, low: 2))
        let series = try labels.key.withUnsafeBufferPointer {
            try head.createSeries(fingerprint, key: $0)
        }
        var (values, cut) = ([Int64: Double](), Set<Int64>())
        for step in 0..<Int64(600) {
            let time =
                step / 4 - .random(in: 0...(Bool.random(using: &random) ? 1 : 30), using: &random)
            // The value also selects the kind of sample: 0 and 1 are plain floats, 2 is a float with a start timestamp,
            // and 3 is a histogram.
            let value = Double(Int.random(in: 0...Int(1 + seed % 3), using: &random))
            var histogram = Histogram()
            histogram.sum = value
            if step == 300, head.startCut(id: 1, before: 70) {
                cut = Set(values.keys.filter { $0 < 70 })
            }
            if step == 340 { head.sealCut(1) }
            if Bool.random(using: &random) {
                let outcome =
                    value == 3
                    ? head.append(
                        timestamp: time,
                        histogram: histogram,
                        start: 0,
                        to: series,
                        lateWindow: 1000,
                        now: 0,
                        segment: 1
                    )
                    : head.append(
                        timestamp: time,
                        value: value,
                        start: value == 2 ? -99 : 0,
                        to: series,
                        lateWindow: 1000,
                        now: 0,
                        segment: 1
                    )
                let expected: AppendOutcome? = values[time].map {
                    $0 == value ? .duplicate : .refused(.newValueForTimestamp)
                }
                try #require(outcome == expected ?? .stored)
                values[time] = values[time] ?? value
                continue
            }
            var withdrawn = WithdrawnSamples(series: fingerprint)
            if value == 3 {
                withdrawn.samples.histograms = HistogramColumns(
                    timestamps: [time],
                    values: [histogram],
                    startTimestamps: []
                )
            } else {
                withdrawn.samples.append(timestamp: time, value: value, start: 0)
            }
            let (removed, goes) = (
                head.withdraw(withdrawn),
                values[time] == value && (step < 340 || !cut.contains(time))
            )
            try #require(removed == (goes ? [time] : []))
            if goes {
                values[time] = nil
                cut.remove(time)
            }
        }
        while head.continueCut(limit: .max) {}
        var stored: [Int64] = []
        for window in head.cutWindows(1) {
            head.forEachCutSeries(1, window: window) {
                stored += $2.timestamps + $2.histograms.timestamps
            }
        }
        #expect(stored.sorted() == cut.sorted())
        var samples = SampleColumns()
        OwnChunks.merge(head.chunks(of: series.number, in: .all), into: &samples)
        let found = zip(
            samples.timestamps + samples.histograms.timestamps,
            samples.values + samples.histograms.values.map(\.sum)
        )
        let count = head.statistics.sampleCount
        #expect(Dictionary(uniqueKeysWithValues: found) == values && count == values.count)
        head.finishCut(1)
        let left = head.statistics.sampleCount
        #expect(left == values.count - cut.count)
    }
}
