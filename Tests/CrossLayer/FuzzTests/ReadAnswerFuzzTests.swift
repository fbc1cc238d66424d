import ChunkCoding
import MetricsModel
import RemoteWrite
import Testing

/// Damages both forms of an answer to remote read.
@Suite struct ReadAnswerFuzzTests {
    private static let labels: Labels = ["__name__": "up", "job": "api"]
    private static let samples = SampleColumns(
        timestamps: [1, 20, 300],
        values: [1, 0.5, .nan],
        histograms: HistogramColumns(timestamps: [400], values: [Histogram(count: 0)])
    )

    private static var frame: [UInt8] {
        let chunks = PrometheusChunk.chunks(of: samples).map {
            RemoteReadMessages.Chunk(
                minTime: $0.minTime,
                maxTime: $0.maxTime,
                encoding: $0.encoding.rawValue,
                bytes: $0.bytes
            )
        }
        return RemoteReadMessages.frame(labels, chunks, query: 0)
    }

    @Test func `a damaged stream gives only whole messages`() throws {
        var whole = ReadFrames()
        whole.append(Self.frame)
        let message = try #require(try whole.next())
        let corpus = [Self.frame + Self.frame]
        let (total, accepted) = FuzzRun.run("read-frames", seed: 61, cases: 4000, corpus: corpus) {
            bytes in
            var frames = ReadFrames()
            frames.append(bytes)
            do {
                // Damage may produce an empty message, because five zero bytes are a valid frame: length 0, checksum 0.
                while let next = try frames.next() { #expect(next == message || next.isEmpty) }
                try frames.finish()
                return true
            } catch {
                return false
            }
        }
        #expect(accepted < total)
        let (_, read) = FuzzRun.run("read-chunks", seed: 62, cases: 4000, corpus: [message]) {
            (try? RemoteReadMessages.read(frame: $0) { labels, _ in Self.check(labels) }) != nil
        }
        #expect(read > 0)
    }

    @Test func `damaged samples are read with valid labels, or refused`() {
        let series = RemoteReadMessages.series(Self.labels, Self.samples)
        let corpus = [RemoteReadMessages.beginning(ofResultWith: series.count) + series]
        let (total, accepted) = FuzzRun.run("read-samples", seed: 63, cases: 4000, corpus: corpus) {
            (try? RemoteReadMessages.read(samples: SnappyBlock.compress($0), limit: 1 << 20) {
                series in
                Self.check(series.labels)
                #expect(series.timestamps.count == series.values.count)
            }) != nil
        }
        #expect(accepted > 0 && accepted < total)
    }

    private static func check(_ labels: Labels) {
        #expect((try? Labels(validating: labels.key)) != nil)
    }
}
