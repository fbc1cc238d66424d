internal import BlockInspection
internal import ClusterInterface
internal import Diagnosis
internal import Foundation
internal import MetricsModel
internal import QueryClient

/// The resource usage of each tenant, as reported by a server, a store, or both.
struct TenantTable {
    /// The usage of one tenant; a number is nil if the server or store that reports it was not read.
    private struct Row: Encodable {
        var tenant: String
        var series: Double?
        var samplesPerSecond: Double?
        var refusedSamples: Double?
        var bytes: Double?
    }

    /// An entry of `/all_user_stats`, which counts a series once per replica.
    private struct Statistics: Decodable {
        var userID: String
        var numSeries: Double
        var ingestionRate: Double
    }

    private typealias Column = [ByteString: Double]
    private var (series, rates, refused, bytes): (Column?, Column?, Column?, Column?)

    mutating func add(_ blocks: [BlockRecord]) {
        bytes = Column(
            blocks.map { (ByteString($0.tenant.name), Double($0.size)) },
            uniquingKeysWith: +
        )
    }

    mutating func add(from api: ServerAPI) async throws {
        let all: [Statistics] = try api.decode(try await api.page("/all_user_stats"))
        let factor = try await api.page("/config").firstMatch(of: /\n +replicationFactor: (\d+)/)
        let copies = max(1, factor.flatMap { Double($0.1) } ?? 1)
        let metrics = MetricsPage(try await api.page("/metrics"))
        // Unlike `/all_user_stats`, this route also lists the tenants that have data only in blocks. Ignore errors,
        // because only queriers serve the route.
        let stored: ServerAPI.Envelope<[String]>? = try? api.decode(
            try await api.page("/api/v1/tenants")
        )
        series = Column(
            all.map { (ByteString($0.userID), ($0.numSeries / copies).rounded()) }
                + (stored?.data ?? []).map { (ByteString($0), 0) },
            uniquingKeysWith: +
        )
        rates = Column(
            all.map { (ByteString($0.userID), $0.ingestionRate / copies) },
            uniquingKeysWith: +
        )
        let counts = metrics.values("engram_distributor_samples_discarded_total", by: "tenant")
        if !counts.isEmpty {
            refused = Column(counts.map { (ByteString($0), $1) }, uniquingKeysWith: +)
        }
    }

    var text: String {
        TextTable.text(
            [["TENANT", "SERIES", "SAMPLES/S", "REFUSED", "BYTES"]]
                + rows.map { row in
                    [row.tenant]
                        + [
                            (row.series, "%.0f"), (row.samplesPerSecond, "%.1f"),
                            (row.refusedSamples, "%.0f"), (row.bytes, "%.0f"),
                        ]
                        .map { number, format in number.map { String(format: format, $0) } ?? "-" }
                }
        )
    }

    var json: String {
        get throws {
            let encoder = JSONEncoder()
            encoder.outputFormatting = .sortedKeys
            encoder.keyEncodingStrategy = .convertToSnakeCase
            return try rows.map { String(decoding: try encoder.encode($0), as: UTF8.self) + "\n" }
                .joined()
        }
    }

    /// The rows, beginning with the tenants that have the most series.
    private var rows: [Row] {
        let names = Set([series, refused, bytes].compactMap(\.self).flatMap(\.keys))
        return names.map { name in
            Row(
                tenant: name.string,
                series: series?[name, default: 0],
                samplesPerSecond: rates?[name, default: 0],
                refusedSamples: refused?[name, default: 0],
                bytes: bytes?[name, default: 0]
            )
        }.sorted { ($1.series ?? 0, $0.tenant) < ($0.series ?? 0, $1.tenant) }
    }
}
