import Foundation
import Glibc
import ProcessSupport
import TestSupport

/// The installed Prometheus.
///
/// It scrapes itself and others, and writes to servers under test.
final class PrometheusProcess {
    static let isInstalled = Command.find("prometheus") != nil

    let port: Int
    private let folder: ScratchFolder
    private var program: RunningProgram?

    /// The jobs that it scrapes, with their targets.
    var targets: [(job: String, port: Int)]
    /// Ports that it sends remote write to.
    private let receivers: [Int]
    static let scrapeInterval = 2

    /// Whether it stores exemplars, and sends exemplars and metadata as often as possible.
    private let sendsExemplars: Bool
    /// The texts of its rule files.
    var rules: [String]

    /// A mapping in YAML.
    var externalLabels = "{}"

    /// Further jobs, as items of `scrape_configs`.
    private let jobs: [String]
    /// A URL for remote read.
    private let source: String?

    /// Whether it takes remote write.
    private let acceptsWrites: Bool

    /// A file with the authorities of the receivers' certificates; nil for receivers without TLS.
    private let trustRoots: String?

    init(
        targets: [(job: String, port: Int)],
        receivers: [Int] = [],
        sendsExemplars: Bool = false,
        rules: [String] = [],
        jobs: [String] = [],
        readingFrom source: String? = nil,
        trustRoots: String? = nil,
        acceptsWrites: Bool = false
    ) throws {
        self.acceptsWrites = acceptsWrites
        self.jobs = jobs
        self.source = source
        self.rules = rules
        self.trustRoots = trustRoots
        self.sendsExemplars = sendsExemplars
        port = try LoopbackPort.free()
        folder = try ScratchFolder("prometheus")
        self.targets = [(job: "prometheus", port: port)] + targets
        self.receivers = receivers
    }

    var log: String { folder.tail(of: "log") }

    var dataDirectory: String { folder.file("data") }

    var queries: QueryClient { QueryClient(port: port, prefix: "") }

    func start() throws {
        guard let path = Command.find("prometheus") else {
            throw TestSupportError("prometheus is not installed")
        }
        try writeFiles()
        program = try RunningProgram(
            command: [
                path, "--config.file", folder.file("prometheus.yml"), "--storage.tsdb.path",
                dataDirectory, "--web.listen-address", "127.0.0.1:\(port)", "--log.level",
                "warn",
            ] + (sendsExemplars ? ["--enable-feature", "exemplar-storage"] : [])
                + (acceptsWrites ? ["--web.enable-remote-write-receiver"] : []),
            log: folder.file("log")
        )
        try eventually(within: 60, "ready Prometheus: \(log)") {
            let answer = try? HTTPConnection.send(.get("/-/ready"), port: port)
            return answer?.status == 200
        }
    }

    /// Makes it read its configuration again.
    func reload() throws {
        try writeFiles()
        program?.send(SIGHUP)
    }

    private func writeFiles() throws {
        try folder.write(configuration, to: "prometheus.yml")
        for (number, text) in rules.enumerated() { try folder.write(text, to: "\(number).rules") }
    }

    /// Ends it with SIGTERM, after it has sent all its samples.
    func stop() throws {
        program?.send(SIGTERM)
        _ = try program?.exitStatus(within: 90)
    }

    /// One shard, so that samples arrive in the order in which they were scraped.
    private var configuration: String {
        var text = """
            global: {scrape_interval: \(Self.scrapeInterval)s, evaluation_interval: 1s, external_labels: \(externalLabels)}
            rule_files: ["*.rules"]
            scrape_configs:

            """
        var written: Set<String> = []
        for (job, _) in targets where written.insert(job).inserted {
            let addresses = targets.filter { $0.job == job }.map { "\"127.0.0.1:\($0.port)\"" }
            text += "  - job_name: \(job)\n    static_configs:\n"
            text += "      - targets: [\(addresses.joined(separator: ", "))]\n"
        }
        for job in jobs { text += "  - \(job)\n" }
        if let source { text += "remote_read: [{url: \"\(source)\", read_recent: true}]\n" }
        text += "remote_write:\n"
        for (index, port) in receivers.enumerated() {
            let scheme = trustRoots == nil ? "http" : "https"
            text += "  - name: receiver-\(index)\n"
            text += "    url: \(scheme)://127.0.0.1:\(port)/api/v1/push\n"
            if let trustRoots { text += "    tls_config: {ca_file: \(trustRoots)}\n" }
            text += "    queue_config: {max_shards: 1, batch_send_deadline: 500ms}\n"
            guard sendsExemplars else { continue }
            text += "    send_exemplars: true\n    metadata_config: {send_interval: 1s}\n"
        }
        return text
    }
}
