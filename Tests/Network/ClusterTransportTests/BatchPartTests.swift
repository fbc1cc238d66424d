import ClusterInterface
import ClusterTransport
import MetricsModel
import Synchronization
import TestSupport
import Testing

@testable import NetworkFixtures

@Suite(.timeLimit(.minutes(3))) struct BatchPartTests {
    @Test(arguments: 1...4 as ClosedRange<UInt64>)
    func `a batch in parts has the answer of the whole`(seed: UInt64) async throws {
        let batch = try Self.batch(seed: seed)
        var settings = Loopback.settings
        settings.maximumMessageSize = 2000
        let parts = Mutex<[WriteBatch]>([])
        let ingester = FakeIngester(write: { part in
            parts.withLock { $0.append(part) }
            return Self.answer(to: part)
        })
        try await Loopback.withPair(ingester, settings: settings) { client, _ in
            var answer = try await client.write(batch)
            answer.refusals.sort { $0.sample < $1.sample }
            #expect(answer == Self.answer(to: batch))
        }
        let received = parts.withLock { $0 }
        #expect(received.count > 2)
        #expect(received.flatMap(\.keys) == batch.keys)
        #expect(received.flatMap(\.startTimestamps) == batch.startTimestamps)
        #expect(received.flatMap(\.histograms.values) == batch.histograms.values)
        #expect(received.flatMap(\.exemplars) == batch.exemplars)
        #expect(received.flatMap(\.metadata) == batch.metadata)
    }

    private static func batch(seed: UInt64) throws -> WriteBatch {
        var generator = SeededGenerator(seed: seed)
        var batch = try WriteBatch.random(
            rows: 150,
            samplesPerRow: 0...3,
            keys: true,
            span: 1...90_000,
            using: &generator
        )
        batch.startTimestamps = batch.timestamps
        for _ in 0..<batch.rowCount {
            let time = Int64.random(in: 0..<900, using: &generator)
            if time < 200 {
                batch.histograms.timestamps.append(time)
                batch.histograms.values.append(Histogram(sum: Double(time)))
            } else if time < 400 {
                batch.exemplars.append(Exemplar(labels: ["a": "b"], timestamp: time, value: 1))
            } else if time < 500 {
                batch.metadata.append(MetricMetadata(name: "m\(time)", kind: .gauge))
            }
            batch.histogramEnds.append(UInt32(batch.histograms.timestamps.count))
            batch.exemplarEnds.append(UInt32(batch.exemplars.count))
        }
        return batch
    }

    /// Simulates an ingester that refuses some items of the batch, and reports rows without a key as unknown.
    ///
    /// It refuses samples and exemplars whose timestamp is odd, and metadata whose name ends in an odd number.
    private static func answer(to batch: WriteBatch) -> WriteAnswer {
        var answer = WriteAnswer()
        var number: UInt32 = 0
        func check(_ value: Int64, row: UInt32) {
            if value % 2 == 1 {
                answer.refusals.append(.init(row: row, sample: number, reason: .tooOld))
            }
            number += 1
        }
        let columns = [
            (batch.timestamps, batch.sampleRange),
            (batch.histograms.timestamps, batch.histogramRange),
            (batch.exemplars.map(\.timestamp), batch.exemplarRange),
        ]
        for (times, range) in columns {
            for row in 0..<batch.rowCount {
                for time in times[range(row)] { check(time, row: UInt32(row)) }
            }
        }
        for entry in batch.metadata {
            check(Int64(entry.name.dropFirst()) ?? 0, row: WriteAnswer.Refusal.noRow)
        }
        answer.unknownRows = (0..<batch.rowCount).filter { batch.keyRange(ofRow: $0).isEmpty }
            .map(UInt32.init)
        return answer
    }
}
