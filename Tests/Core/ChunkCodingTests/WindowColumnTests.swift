import MetricsModel
import TestSupport
import Testing

@testable import ChunkCoding

/// Columns of which only the samples in some windows are read.
@Suite struct WindowColumnTests {
    @Test(arguments: ValueShape.allCases, TimeShape.allCases)
    func `windows have the samples that they have in whole columns`(
        values: ValueShape,
        times: TimeShape
    ) throws {
        var random = SeededGenerator(seed: 11)
        var compared = 0
        for count in Effort.quick([1, 2, 7, 129, 300], thorough: [1, 2, 7, 129, 700, 4096]) {
            let timestamps = times.timestamps(count: count, using: &random)
            let floats = values.values(count: count, using: &random)
            var (timeBytes, valueBytes): ([UInt8], [UInt8]) = ([], [])
            TimestampColumn.encode(timestamps.span, into: &timeBytes)
            ValueColumn.encode(floats.span, into: &valueBytes)
            let first = TimestampColumn.first(of: timeBytes.span)
            #expect(first == timestamps[0])
            for _ in 0..<8 {
                guard let (windows, parts) = Self.windows(around: timestamps, &random) else {
                    continue
                }
                compared += 1
                let kept = timestamps.indices.filter { index in
                    parts.contains { $0.contains(timestamps[index]) }
                }
                var found = SampleColumns(timestamps: [-1], values: [-1])
                let capacity = min(windows.count, count)
                try withUnsafeTemporaryAllocation(of: Range<Int>.self, capacity: capacity) {
                    ranges in
                    let number = try TimestampColumn.decode(
                        timeBytes.span,
                        count: count,
                        in: windows,
                        into: &found.timestamps,
                        found: ranges
                    )
                    try ValueColumn.decode(
                        valueBytes.span,
                        count: count,
                        only: UnsafeBufferPointer(rebasing: ranges[..<number]),
                        into: &found.values
                    )
                }
                #expect(found.timestamps == [-1] + kept.map { timestamps[$0] })
                let bits = kept.map { floats[$0].bitPattern }
                #expect(found.values.map(\.bitPattern) == [(-1.0).bitPattern] + bits)

                var columns = SampleColumns(timestamps: timestamps, values: floats)
                columns.removeFloats(outside: windows)
                #expect(columns.timestamps == kept.map { timestamps[$0] })
                #expect(columns.values.map(\.bitPattern) == bits)
            }
        }
        #expect(compared >= 10)
    }

    /// Returns random windows near the timestamps and the time range of each; nil if their bounds would overflow.
    private static func windows(
        around timestamps: [Int64],
        _ random: inout SeededGenerator
    ) -> (SampleWindows, [ClosedRange<Int64>])? {
        let first = timestamps[0]
        let distance = max(1, (timestamps[timestamps.count - 1] / 2 - first / 2) / 20)
        let step = Int64.random(in: 1...max(1, distance), using: &random)
        let length = Int64.random(in: 0..<step, using: &random)
        let start = first.addingReportingOverflow(.random(in: -3 * step...3 * step, using: &random))
        let count = Int.random(in: 1...60, using: &random)
        guard !start.overflow,
            let windows = SampleWindows(
                firstEnd: start.partialValue,
                step: step,
                length: length,
                count: count
            )
        else { return nil }
        let parts = (0..<count).compactMap { number -> ClosedRange<Int64>? in
            let end = start.partialValue + Int64(number) * step
            return length == 0 ? nil : end - length + 1...end
        }
        return (windows, parts)
    }

    @Test(arguments: 0...PackedSums.widest, [1, 61, 128])
    func `packed numbers have the sums of the unpacked ones`(width: Int, count: Int) {
        var random = SeededGenerator(seed: UInt64(width))
        let highest: Int64 = 1 << width - 1
        let sums = PackedSums(width: width)
        for round in 0..<5 {
            let numbers = (0..<count).map { _ in
                round == 0 ? highest : .random(in: 0...highest, using: &random)
            }
            var packed: [UInt8] = []
            BitPacking.pack(numbers, count: count, above: 0, width: width, into: &packed)
            packed += [UInt8](repeating: 0xFF, count: 8)
            var groups = [Int64](repeating: -1, count: count / 2 + 1)
            sums.addUp(packed, count: count, into: &groups)
            let found = (0...count).map { sums.sum(before: $0, of: packed, groups) }
            #expect(found == (0...count).map { numbers[..<$0].reduce(0, +) })
            #expect(numbers.indices.map { sums.number(at: $0, of: packed) } == numbers)
        }
    }

    @Test func `windows without gaps and times out of range are refused`() {
        #expect(SampleWindows(firstEnd: 0, step: 10, length: 10, count: 5) == nil)
        #expect(SampleWindows(firstEnd: 0, step: 10, length: 9, count: 0) == nil)
        #expect(SampleWindows(firstEnd: .max - 5, step: 10, length: 9, count: 2) == nil)
        #expect(SampleWindows(firstEnd: .min + 5, step: 10, length: 9, count: 2) == nil)
        #expect(SampleWindows(firstEnd: 0, step: 10, length: 9, count: 5) != nil)
    }
}
