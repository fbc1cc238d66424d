import MetricsModel
import RemoteWrite
import Synchronization
import Testing

@testable import PrometheusAPI

/// Remote read and export can be stopped in the middle of a series.
@Suite struct StoppedSeriesTests {
    private struct Stopped: Error {}

    private static let formats = ["samples", "chunks", "export"]

    /// Writes one series of floats in one of the ``formats``.
    private static func write(
        sampleCount: Int,
        as format: String,
        check: @Sendable () throws -> Void
    ) throws {
        let labels: Labels = ["__name__": "long"]
        let times = (0..<sampleCount).map { Int64($0) }
        let samples = SampleColumns(timestamps: times, values: times.map { Double($0) })
        let spool = AnswerSpool(in: ["/tmp"], RequestMemory())
        if format == "export" {
            _ = try ExportAnswer(spool).add(labels, samples, check)
        } else {
            let form: ReadRequest.Form = format == "samples" ? .samples : .streamedChunks
            let answer = RemoteReadAnswer(form, spool: spool, checkSize: { _ in })
            try answer.add(labels, samples, check)
        }
    }

    @Test(arguments: formats)
    func `a long series ends at the first check that fails`(format: String) {
        let asked = Atomic(0)
        let check: @Sendable () throws -> Void = {
            if asked.wrappingAdd(1, ordering: .relaxed).newValue >= 3 { throw Stopped() }
        }
        #expect(throws: Stopped.self) {
            try Self.write(sampleCount: 50_000, as: format, check: check)
        }
        let count = asked.load(ordering: .relaxed)
        #expect(count == 3)
    }

    @Test(arguments: formats)
    func `a short series is written without a check`(format: String) throws {
        try Self.write(sampleCount: 1000, as: format) { throw Stopped() }
    }
}
