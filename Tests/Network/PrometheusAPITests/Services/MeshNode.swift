import ClusterInterface
import Distribution
import Ingestion
import JSONCoding
import MetricsModel
import PromQL
import Querying
import Ruling
import Testing
import Traffic

@testable import NetworkFixtures
@testable import PrometheusAPI

/// A test node that accepts series without HTTP, and reports on the service traffic in them.
struct MeshNode {
    static let minute: Int64 = 60_000
    static let hour = 60 * minute
    /// A whole hour, more than a day before the node's clock.
    static let end = TestNode.now / hour * hour - 24 * hour

    let node: TestNode
    var parts: HTTPServer.Parts
    private let writer: TenantWriter

    init(
        limits: TenantLimits = TenantLimits(),
        deletions: (any DeletionStore)? = nil,
        losses: LossCopy? = nil,
        retentions: (any RetentionStore)? = nil
    ) {
        var limits = limits
        limits.lateWindowMilliseconds = 1000 * Self.hour
        node = TestNode(limits: LimitsTable(defaults: limits))
        parts = node.parts(deletions: deletions) {
            $0.now = { TestNode.now }
            $0.losses = losses
            if let retentions { $0.retentionStore = retentions }
            $0.retention = Retention(
                policy: { [limits] _ in limits.retentionPolicy },
                now: { TestNode.now }
            )
        }
        var settings = node.distribution
        settings.replicationFactor = 1
        writer = TenantWriter(
            distributor: Distributor(settings: settings, ring: node),
            limits: node.limits
        ) { TestNode.now }
    }

    func write(_ series: [(labels: Labels, samples: SampleColumns)]) async throws {
        try #require(try await offer(series))
    }

    /// Returns whether all samples were taken.
    func offer(
        _ series: [(labels: Labels, samples: SampleColumns)],
        isRecording: Bool = false
    ) async throws -> Bool {
        var writer = writer
        writer.isForRecordings = isRecording
        return try await writer.write(
            series.map { SampledSeries(labels: $0, samples: $1) },
            of: .anonymous
        ).refusedCount == 0
    }

    /// The report with its warnings.
    func report(
        hours: Int64 = 1,
        _ party: Party? = nil,
        visible: [LabelMatcher] = [],
        isLive: Bool = false
    ) async throws -> JSON {
        var report = ServiceReport(range: Self.end - hours * Self.hour...Self.end)
        report.party = party
        let (data, warnings) = try await read(visible: visible, isLive: isLive) { [report] in
            try await report.make(from: $0)
        }
        return data.appending(["warnings": warnings.joined()])
    }

    static func objective(_ fields: String) throws -> Objective {
        try #require(
            try RuleGroupDocument(yaml: "{name: o, target: 99, \(fields)}").group.objective
        )
    }

    /// The counts and the joined warnings of an objective's first budget.
    func budget(of objective: Objective, isLive: Bool = false) async throws -> JSON {
        let row = try await read(isLive: isLive) {
            try await ObjectiveReport(at: Self.end).rows(of: [("", objective)], from: $0)
        }.elements[0]
        return [
            "events": row["events"], "bad": row["bad"],
            "warnings": row["warnings"]?.elements.compactMap(\.string).joined(),
        ]
    }

    /// All events of an objective, and the bad ones.
    func events(of objective: Objective) async throws -> [Double?] {
        let budget = try await budget(of: objective)
        return ["events", "bad"].map { budget[$0]?.number }
    }

    func value(of query: String) async throws -> Double? {
        let querier = TenantQuerier(
            querier: try #require(parts.query?.querier),
            limits: node.limits
        )
        return try await querier.evaluate(query, of: .anonymous, reading: [], at: Self.end).first?
            .samples.values.first
    }

    /// Runs a round of each recording as if all samples were new, and writes the results to this node and `other`.
    ///
    /// - Returns: Whether any hour was recorded.
    @discardableResult
    func record(
        _ recordings: [Recording] = Recording.ofMesh,
        alsoIn other: MeshNode
    ) async throws -> Bool {
        try await record(recordings) { series in
            _ = try await other.offer(series, isRecording: true)
            return try await offer(series, isRecording: true)
        }
    }

    func record(
        _ recordings: [Recording] = Recording.ofMesh,
        write: @escaping TrafficRecorder.Write
    ) async throws -> Bool {
        var hasRecorded = false
        for recording in recordings {
            var round = RecordingRound(recording, oldBlockAt: .max, at: TestNode.now)
            for _ in 0..<100 where !round.isDone {
                round = try await read { [round] in
                    var round = round
                    try await round.step(in: $0, write: write)
                    return round
                }
                hasRecorded = hasRecorded || round.recordedUntil != nil
            }
            try #require(round.isDone)
        }
        return hasRecorded
    }

    /// - Parameter isLive: Whether to read like a rule that runs at ``end``, when the newest samples may be in transit.
    func read<Value: Sendable>(
        visible: [LabelMatcher] = [],
        isLive: Bool = false,
        _ body: @escaping @Sendable (any TrafficStorage) async throws -> Value
    ) async throws -> Value {
        let querier = try #require(parts.query?.querier)
        return try await querier.readTraffic(
            of: TenantSet([.anonymous], visible: visible),
            in: isLive ? TimeRange(start: Self.end, end: Self.end) : .all,
            for: "",
            isForRule: isLive,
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
