import MetricsModel
import Testing

@testable import Distribution

/// Whether the failover buffer holds a request in decoded or in compacted form.
@Suite struct FailoverBufferTests {
    private let start = HAReplicas.start

    /// - Parameter isDecoded: Whether a quarter of the buffer has room for a decoded request.
    @Test(arguments: [(bufferSize: 64 << 20, isDecoded: true), (100_000, false)])
    func `large requests stay decoded if there is room, and are replayed in either form`(
        bufferSize: Int,
        isDecoded: Bool
    ) async throws {
        let replicas = HAReplicas(keptBytes: bufferSize)
        let series = 0..<300
        func push(_ replica: String, _ second: Int64) async throws -> PushOutcome {
            let time = start + second * 1000
            return try await replicas.push(
                HAReplicas.scrape(by: replica, at: time, series: series),
                at: time
            )
        }
        #expect(try await push("a", 0).samplesWritten == series.count)
        for second in [1, 15, 29] as [Int64] {
            #expect(try await push("b", second).isDeduplicated)
        }
        let size = replicas.distributors[0].haClusters[0].keptSize
        #expect(size > 0 && (size > 60_000) == isDecoded, "\(size) bytes")
        // The elected replica has been silent for too long.
        #expect(try await push("b", 46).samplesWritten == series.count)
        #expect(replicas.distributors[0].haClusters[0].keptSize == 0)
        for number in [0, 150, 299] {
            let samples = await replicas.samples(series: number)
            #expect(samples.map { ($0.0 - start) / 1000 } == [0, 1, 15, 29, 46])
            let value = HAReplicas.value(of: "b", series: number)
            #expect(samples.dropFirst().allSatisfy { $0.1 == value })
        }
    }
}
