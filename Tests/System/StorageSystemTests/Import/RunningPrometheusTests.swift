import Foundation
import MetricsModel
import SuiteScheduling
import TestSupport
import Testing

@testable import StorageFixtures

/// Reads the data directory of a real Prometheus that scrapes itself.
@Suite(.sideBySide) struct RunningPrometheusTests {
    private static let program = Command.find("prometheus")

    @Test(.enabled(if: program != nil, "prometheus is not installed"))
    func `each reading has all samples so far, while the server cuts and merges blocks`()
        async throws
    {
        let folder = try ServerFolder()
        let address = "127.0.0.1:\(try LoopbackPort.free())"
        let configuration = """
            scrape_configs:
              - job_name: self
                scrape_interval: 200ms
                static_configs: [{targets: ["\(address)"]}]
                metric_relabel_configs: [{source_labels: [__name__], regex: go_gc.*, action: keep}]
            """
        try folder.write("prometheus.yml", Array(configuration.utf8))
        try folder.write("data/wal/00000000")
        let server = try TetheredProcess(
            command: [
                try #require(Self.program), "--config.file=\(folder["prometheus.yml"].path)",
                "--storage.tsdb.path=\(folder["data"].path)", "--web.listen-address=\(address)",
                "--storage.tsdb.min-block-duration=1s", "--storage.tsdb.max-block-duration=9s",
            ],
            folder: folder.url,
            stopSignal: "KILL"
        )
        defer { server.stop() }
        var known: [Int64] = []
        let deadline = ContinuousClock.now + .seconds(120)
        while known.count < 40 {
            try #require(ContinuousClock.now < deadline, "only \(known.count) scrapes were read")
            try await Task.sleep(for: .milliseconds(300))
            let content = try FolderContent(folder["data"])
            try #require(content.failures == [])
            let times = content.series.first { $0.key.labels.name == "up" }?.value.timestamps ?? []
            try #require(times.starts(with: known))
            known = times
        }
        let names = try FileManager.default.contentsOfDirectory(atPath: folder["data"].path)
        #expect(names.contains { $0.hasPrefix("01") })
    }
}
