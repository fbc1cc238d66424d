import HeadStorage
import MetricsModel
import TestSupport
import Testing

/// Damages the checkpoints of heads, which a process reads when it starts.
@Suite struct CheckpointFuzzTests {
    @Test func `a damaged copy of series is restored or refused`() throws {
        let copies = try (1...6).map { try Self.copy(seed: $0) }
        let labels = copies[0].labels
        let corpus = copies.map(\.series)
        let (total, accepted) = FuzzRun.run("checkpoint", seed: 21, cases: 4_000, corpus: corpus) {
            bytes in
            var head = Head(settings: HeadSettings())
            guard (try? labels.withUnsafeBytes({ try head.restoreLabels($0) })) != nil else {
                return false
            }
            return (try? bytes.withUnsafeBytes { try head.restoreSeries($0, since: 1) { _, _ in } })
                != nil
        }
        #expect(accepted > 0 && accepted < total)
    }

    @Test func `a damaged copy of labels is restored or refused`() throws {
        let corpus = try (1...6).map { try Self.copy(seed: $0).labels }
        let (total, accepted) = FuzzRun.run("labels", seed: 22, cases: 4_000, corpus: corpus) {
            bytes in
            var head = Head(settings: HeadSettings())
            return (try? bytes.withUnsafeBytes { try head.restoreLabels($0) }) != nil
        }
        #expect(accepted > 0 && accepted < total)
    }

    private static func copy(seed: UInt64) throws -> (labels: [UInt8], series: [UInt8]) {
        var random = SeededGenerator(seed: seed)
        var head = Head(settings: HeadSettings())
        let tenant = TenantSeed(.anonymous)
        for number in 0..<8 {
            let labels = Labels([("__name__", "requests_total"), ("pod", "pod-\(number)")])
            let fingerprint = Fingerprint(seed: tenant, labels: labels)
            let series = try labels.key.withUnsafeBufferPointer {
                try head.createSeries(fingerprint, key: $0)
            }
            for step in 0..<Int64.random(in: 1...200, using: &random) {
                _ = head.append(
                    timestamp: step * 15_000,
                    value: Double.random(in: 0...1, using: &random),
                    to: series,
                    lateWindow: 0,
                    now: 0,
                    segment: 1
                )
            }
        }
        var copied = CopiedLabels()
        return (
            head.copyLabels(&copied).bytes, head.copySeries(head.seriesNumbers, definedIn: 1)
        )
    }
}
