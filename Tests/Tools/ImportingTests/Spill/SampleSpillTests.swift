import Foundation
import MetricsModel
import TestSupport
import Testing

@testable import Importing
@testable import StorageFixtures

struct SampleSpillTests {
    private let folder = FileManager.default.temporaryDirectory.path
    private let up: Labels = ["__name__": "up"]

    @Test(arguments: [1, 3000, 1 << 20])
    func `samples in any order come back by day, and the first of equal times counts`(
        memory: Int
    ) throws {
        var random = SeededGenerator(seed: UInt64(memory))
        let spill = try SampleSpill(directory: folder, maximumMemory: memory)
        var expected: [Labels: SampleColumns] = [:]
        for number in 0..<1000 {
            let labels = up.setting("n", to: "\(Int.random(in: 0..<20, using: &random))")
            let series = try labels.key.withUnsafeBufferPointer(spill.series)
            let time = Int64.random(in: -30..<60, using: &random) * ImportRig.hour
            let start = number % 7 == 0 ? time - 1 : 0
            if time % (5 * ImportRig.hour) == 0 {
                let histogram = Histogram(positive: .init(indexes: [0], counts: [Double(number)]))
                try spill.append(to: series, timestamp: time, histogram: histogram, start: start)
                expected[labels, default: SampleColumns()].histograms
                    .append(timestamp: time, value: histogram, start: start)
            } else {
                try spill.append(to: series, timestamp: time, value: Double(number), start: start)
                expected[labels, default: SampleColumns()].append(
                    timestamp: time,
                    value: Double(number),
                    start: start
                )
            }
        }
        let days = try spill.finish()
        #expect(days.map(\.number) == [-2, -1, 0, 1, 2])
        let context = ImportContext(temporaryDirectory: folder) { _ in }
        var (found, count) = ([Labels: SampleColumns](), 0)
        for day in days {
            try spill.read(day, for: context) { series in
                #expect(series.samples.count(in: day.range) == series.samples.count)
                found[series.labels, default: SampleColumns()].append(series.samples)
                count += series.samples.count
            }
        }
        #expect(count + context.leftOut.repeated == 1000)
        func ordered(_ samples: SampleColumns) -> [String] {
            var samples = samples
            samples.putInOrder { _ in }
            return samples.comparable
        }
        #expect(found.mapValues(ordered) == expected.mapValues(ordered))
    }

    @Test func `the version of a day changes only with its content`() throws {
        func versions(_ hours: Range<Int64>) throws -> [String?] {
            let spill = try SampleSpill(directory: folder)
            try spill.add(ImportRig.hourly(up, hours))
            return try spill.finish().map(\.version)
        }
        let (short, long) = (try versions(0..<30), try versions(0..<31))
        #expect(short[0] == long[0] && short[1] != long[1])
    }

    @Test func `the ends of 64 bits and exemplars without samples are kept`() throws {
        let spill = try SampleSpill(directory: folder)
        let exemplar = Exemplar(labels: ["a": "b"], timestamp: 0, value: 1)
        let samples = SampleColumns(timestamps: [.max, .min], values: [1, 2])
        try spill.add(SourceSeries(labels: up, samples: samples, exemplars: [exemplar]))
        let days = try spill.finish()
        var exemplars: [Exemplar] = []
        try spill.read(days[1], for: ImportContext(temporaryDirectory: folder) { _ in }) {
            exemplars += $0.exemplars
        }
        #expect(days.count == 3 && exemplars == [exemplar])
    }

    @Test func `a missing folder is named`() {
        let error = #expect(throws: TemporaryFile.Failure.self) {
            _ = try SampleSpill(directory: folder + "/\(UUID())")
        }
        #expect(error?.description.contains("No such file or directory; TMPDIR") == true)
    }
}
