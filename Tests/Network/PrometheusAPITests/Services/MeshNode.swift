import ClusterInterface
import Distribution
import Ingestion
import JSONCoding
import MetricsModel
import PromQL
import Querying
import Testing
import Traffic

@testable import NetworkFixtures
@testable import PrometheusAPI

/// A node that takes series without HTTP, and answers for their traffic.
struct MeshNode {
    static let minute: Int64 = 60_000
    static let hour = 60 * minute
    /// A whole hour, more than a day before the node's clock.
    static let end = TestNode.now / hour * hour - 26 * hour

    let node: TestNode
    var parts: HTTPServer.Parts
    private let writer: TenantWriter

    init() {
        var limits = TenantLimits()
        limits.lateWindowMilliseconds = 100 * Self.hour
        node = TestNode(limits: LimitsTable(defaults: limits))
        parts = node.parts()
        var settings = node.distribution
        settings.replicationFactor = 1
        writer = TenantWriter(
            distributor: Distributor(settings: settings, ring: node),
            limits: node.limits
        ) { TestNode.now }
    }

    func write(_ series: [(labels: Labels, samples: SampleColumns)]) async throws {
        let answer = try await writer.write(
            series.map { SampledSeries(labels: $0, samples: $1) },
            of: .anonymous
        )
        try #require(answer.refusedCount == 0, "\(answer.message ?? "")")
    }

    /// The report with its warnings.
    func report(
        hours: Int64 = 1,
        _ party: Party? = nil,
        visible: [LabelMatcher] = []
    ) async throws -> JSON {
        var report = ServiceReport(range: Self.end - hours * Self.hour...Self.end)
        report.party = party
        let (data, warnings) = try await read(visible: visible) { [report] in
            try await report.make(from: $0)
        }
        return data.appending(["warnings": warnings.joined()])
    }

    func value(of query: String) async throws -> Double? {
        let querier = TenantQuerier(
            querier: try #require(parts.query?.querier),
            limits: node.limits
        )
        return try await querier.evaluate(query, of: .anonymous, reading: [], at: Self.end).first?
            .samples.values.first
    }

    /// Records all that is due, here and in another node.
    func record(_ pass: RecordingPass, alsoIn other: MeshNode) async throws {
        var steps = 0
        while try await read({
            try await TrafficRecorder(pass, of: $0).recordNext(at: TestNode.now) { series in
                for node in [self, other] { try await node.write(series) }
            }
        }) != nil {
            steps += 1
            try #require(steps < 20)
        }
    }

    func read<Value: Sendable>(
        visible: [LabelMatcher] = [],
        _ body: @escaping @Sendable (any TrafficStorage) async throws -> Value
    ) async throws -> Value {
        let querier = try #require(parts.query?.querier)
        return try await querier.readTraffic(
            of: TenantSet([.anonymous], visible: visible),
            in: .all,
            for: "",
            body
        ).value
    }
}

extension JSON {
    /// The heading of a report, with times as minutes before ``MeshNode/end``.
    var heading: String {
        let parts: [JSON] = ["headline", "detail"].flatMap { self[$0]?.elements ?? [] }
        return parts.map { part -> String in
            if let time = part["time"]?.number {
                return "-\((MeshNode.end / 1000 - Int64(time)) / 60)m"
            }
            return part.string ?? part["party"]?.text(of: "name") ?? part.text(of: "code")
        }.joined()
    }

    func row(_ name: String, cluster: String? = nil) -> JSON? {
        self["rows"]?.elements.first {
            $0.text(of: "name") == name && [cluster, ""].contains($0["party"]?.text(of: "cluster"))
        }
    }

    /// The requests and failures of a row.
    var counts: [Double?] { [self["requests"]?.number, self["failures"]?.number] }
}
