import Foundation
import MetricsModel
import TestSupport
import Testing
import TextFormats

@testable import StorageFixtures

@Suite struct OpenMetricsWriterTests {
    private static let time: Int64 = 1_700_000_000_000

    @Test func `what the format cannot hold is counted`() {
        let writer = OpenMetricsWriter.example
        #expect(
            String(decoding: writer.bytes, as: UTF8.self) == #"""
                # TYPE a_seconds gauge
                # UNIT a_seconds seconds
                # HELP a_seconds A\n\"b\"
                # TYPE b counter
                a_seconds 1 1700000000
                a_seconds NaN 1700000000.010
                b_total{x="1"} 1 1700000000 # {id="0"} 1 1700000000
                b_total{x="1"} NaN 1700000000.010 # {id="1"} 1 1700000000.001
                c_bucket{le="1.0"} 1 1700000000
                c_bucket{le="+Inf"} 3 1700000000
                c_count 3 1700000000
                c_sum 4 1700000000
                # EOF

                """#
        )
        let omitted = writer.omitted
        #expect(omitted.staleMarkers == 3 && omitted.histograms == 1)
        #expect(omitted.startTimestamps == 2 && omitted.exemplars == 4)
        #expect(omitted.notes.count == 4)
    }

    @Test func `random series are read back bit for bit, also by multiplying floats`() throws {
        var random = SeededGenerator(seed: 2)
        for round in 0..<300 {
            let name = round.isMultiple(of: 2) ? "a:b" : String.random(using: &random)
            let labels = Labels.random(named: name, using: &random)
            // The last two times are in 2004 and 2038. In those years, a reader that multiplies the seconds by 1000 can
            // get a result that is too small because of rounding.
            let first = [Self.time, 1_080_000_000_000, 2_150_000_000_000][round % 3]
            let samples = SampleColumns(
                timestamps: (0..<10).map { first + $0 * 1000 + Int64(random.next() % 1000) },
                values: (0..<10).map { _ in .random(using: &random) }
            )
            var writer = OpenMetricsWriter()
            writer.add(labels, samples, exemplars: [])
            writer.finish()
            let reading = try Reading(writer.bytes, MetricsTextFormat(dialect: nil, now: 0))
            #expect(reading.labels == Array(repeating: labels, count: 10), "\(reading.reason)")
            #expect(reading.timestamps == samples.timestamps)
            #expect(reading.values.map(\.bitPattern) == samples.values.map(\.bitPattern))
            let seconds = writer.bytes.split(separator: 0x0a).dropLast().map {
                Double(String(decoding: $0.split(separator: 0x20).last ?? [], as: UTF8.self)) ?? 0
            }
            #expect(seconds.map { Int64($0 * 1000) } == samples.timestamps)
        }
    }
}
