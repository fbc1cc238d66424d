import MetricsModel
import TestSupport
import Testing

@testable import HeadStorage

/// Checks that a head with its lookup tables treats out-of-order and repeated samples as a plain dictionary does.
@Suite struct SampleLookupTests {
    private enum Value: Equatable {
        case float(Double, start: Int64)
        case histogram(Double)

        /// Samples that differ only in their start timestamp are duplicates.
        var withoutStart: Value {
            if case .float(let value, _) = self { .float(value, start: 0) } else { self }
        }
    }

    private static let window: Int64 = 1000

    private static func series(_ number: Int, in head: inout Head) throws -> SeriesReference {
        let labels: Labels = ["__name__": "m", "n": "\(number)"]
        let fingerprint = Fingerprint(seed: TenantSeed(.anonymous), labels: labels)
        return try labels.key.withUnsafeBufferPointer {
            try head.createSeries(fingerprint, key: $0)
        }
    }

    private static func append(
        _ value: Value,
        at time: Int64,
        to series: SeriesReference,
        in head: inout Head
    ) -> AppendOutcome {
        switch value {
        case .float(let value, let start):
            return head.append(
                timestamp: time,
                value: value,
                start: start,
                to: series,
                lateWindow: .max,
                now: 0,
                segment: 1
            )
        case .histogram(let sum):
            var histogram = Histogram()
            histogram.sum = sum
            return head.append(
                timestamp: time,
                histogram: histogram,
                start: 0,
                to: series,
                lateWindow: .max,
                now: 0,
                segment: 1
            )
        }
    }

    @Test(arguments: 0..<8 as Range<UInt64>)
    func `samples in random order are stored once, also across a flush`(seed: UInt64) throws {
        var random = SeededGenerator(seed: seed)
        var settings = HeadSettings()
        (settings.windowDuration, settings.samplesPerChunk) = (Self.window, 8)
        var head = Head(settings: settings)
        let all = [try Self.series(0, in: &head), try Self.series(1, in: &head)]
        var model: [[Int64: Value]] = [[:], [:]]
        var usedTables = false
        for step in 0..<3000 {
            if step == 2000 {
                _ = head.startCut(id: 1, before: Self.window)
                head.finishCut(1, removingSeriesIdleSince: .min)
                model = model.map { $0.filter { $0.key >= Self.window } }
            }
            let number = Int.random(in: 0...1, using: &random)
            // The range grows, so that tables have to be extended.
            let time = Int64.random(in: 0..<Int64(300 + step), using: &random)
            let content = Double(Int.random(in: 0...1, using: &random))
            let kinds: [Value] = [
                .float(content, start: 0), .float(content, start: -1), .histogram(content),
            ]
            let value = kinds[seed.isMultiple(of: 2) ? 0 : Int.random(in: 0...2, using: &random)]
            let expected: AppendOutcome =
                model[number][time].map {
                    $0 == value.withoutStart ? .duplicate : .refused(.newValueForTimestamp)
                }
                ?? .stored
            try #require(
                Self.append(value, at: time, to: all[number], in: &head) == expected,
                "step \(step)"
            )
            if expected == .stored { model[number][time] = value.withoutStart }
            usedTables = usedTables || head.lookup.completeThrough(head.lookupKey(0, time)) > .min
        }
        #expect(usedTables)
        #expect(head.statistics.sampleCount == model[0].count + model[1].count)
    }
}
