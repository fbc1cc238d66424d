import ClusterInterface
import HeadStorage
import MetricsModel
import TestSupport
import Testing
import WriteAheadLog

@testable import Ingestion

/// Batches that are appended in slices, because appending them at once would hold the head's lock for too long.
@Suite struct SlicedWriteTests {
    @Test(arguments: [1, 2] as [UInt64], [false, true])
    func `slices store, refuse and log the same as a small batch for each row`(
        seed: UInt64,
        hasStarts: Bool
    ) async throws {
        var random = SeededGenerator(seed: seed)
        let rows = (0..<12).map { _ in
            let samples = (0..<Int.random(in: 500...1500, using: &random)).map { _ in
                (
                    Fixture.start - .random(in: 0..<9000, using: &random),
                    Double(Int.random(in: 0...1, using: &random))
                )
            }
            return WriteBatch.Row(
                labels: Fixture.labels(.random(in: 0..<4, using: &random)),
                samples: samples
            )
        }
        func batch(_ rows: [WriteBatch.Row]) -> WriteBatch {
            var batch = WriteBatch(.anonymous, rows)
            if hasStarts { batch.startTimestamps = batch.timestamps.map { _ in 1 } }
            return batch
        }
        let (sliced, plain) = (Fixture(), Fixture())
        var (refused, first) = ([UInt32](), UInt32(0))
        for row in rows {
            refused += try await plain.ingester.write(batch([row])).refusals.map {
                first + $0.sample
            }
            first += UInt32(row.samples.count)
        }
        #expect(try await sliced.ingester.write(batch(rows)).refusals.map(\.sample) == refused)
        let records = sliced.log.records
        #expect(!refused.isEmpty && records.count == (Int(first) - 1) / BatchAppend.sliceWork + 1)

        let replayed = Fixture()
        for (record, position) in zip(records, records.positions) {
            replayed.ingester.replay(
                try record.bytes.withUnsafeBytes { try LogRecord(decoding: $0) },
                at: position
            )
        }
        let expected = try await SampleSet.memory(of: plain.ingester, [.anonymous])
        for fixture in [sliced, replayed] {
            #expect(try await SampleSet.memory(of: fixture.ingester, [.anonymous]) == expected)
        }
    }

    @Test(arguments: [false, true])
    func `walks over the chunks of a long series count towards a slice`(hasStarts: Bool) throws {
        func append(_ times: [Int64], to head: inout Head) -> (slices: Int, refused: Int) {
            var batch = WriteBatch(.anonymous, Fixture.labels(0), times.map { ($0, 1) })
            if hasStarts { batch.startTimestamps = times.map { _ in 1 } }
            var append = BatchAppend(
                batch: batch,
                seed: TenantSeed(.anonymous),
                now: Fixture.start,
                lateWindow: Fixture.window,
                limits: .none
            )
            var slices = 0
            while !append.isFinished {
                append.runSlice(on: &head, segment: 0)
                slices += 1
            }
            return (slices, append.answer.refusals.count)
        }
        func starts(_ windows: Range<Int64>) -> [Int64] {
            windows.map { Fixture.start + $0 * Fixture.window }
        }
        var head = Head(settings: HeadSettings())
        // Each window has its own chunk.
        #expect(append(starts(-4000..<0), to: &head) == (1, 0))
        let old = append(starts(-4500 ..< -4000), to: &head)
        #expect(old.slices > 5 && old.refused == 500)
    }
}
