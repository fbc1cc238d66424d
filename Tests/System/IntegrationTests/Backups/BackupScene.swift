import Foundation
import MetricsModel
import ProcessSupport
import TestSupport
import Testing

/// A fixture for backup tests that has a bucket in MinIO, imports old samples of one tenant, and runs commands.
struct BackupScene {
    static let tenant = "team.a"
    private static let firstDay: Int64 = 1_620_000_000_000

    let folder: ScratchFolder
    private let server: ThrowawayS3
    private let bucket: String

    init() throws {
        if let reason = ThrowawayS3.Product.minio.unavailableReason { try Test.cancel("\(reason)") }
        server = try ThrowawayS3.shared(.minio)
        bucket = try server.makeBucket()
        folder = try ScratchFolder("backup")
    }

    var objectCount: Int {
        get throws { try server.keys(in: bucket).count { $0.contains(/-[0-9a-f]{16}$/) } }
    }

    /// The settings of servers and commands.
    func flags(_ url: String) -> [String] {
        [
            "--store-url", url, "--auth-mode", "header", "--compactor-interval", "1s",

        ]
            + server.flags(bucket: bucket)
    }

    @discardableResult
    func run(_ words: [String], on url: String, status: Int32 = 0) throws -> String {
        let run = try CommandRun(words + flags(url), environment: ["HOME": folder.path])
        try #require(run.status == status, "\(words): \(run.text)")
        return run.text
    }

    /// Imports three series with one sample on each day.
    func importDays(_ days: Range<Int64>, into url: String) throws {
        let times = days.map { Self.firstDay + $0 * 86_400_000 }
        let lines = (0..<3).map {
            #"{"metric":{"__name__":"old","n":"\#($0)"},"values":\#(Array(days)),"timestamps":\#(times)}"#
        }
        try folder.write(lines.joined(separator: "\n"), to: "days.json")
        try run(["import", folder.file("days.json"), "--tenant", Self.tenant], on: url)
    }

    /// The response to a query of all samples.
    static func answer(of process: EngramProcess) throws -> String {
        try process.queries(tenant: tenant)
            .get(
                "/api/v1/query",
                [("query", "old[20d]"), ("time", "\(firstDay / 1000 + 15 * 86_400)")]
            ).text
    }

    /// Deletes one series, and waits until its blocks are written again.
    static func delete(
        series: Int,
        through process: EngramProcess,
        of url: String,
        on postgres: ThrowawayPostgres
    ) throws {
        let path =
            "/prometheus/api/v1/admin/tsdb/delete_series?match%5B%5D=old%7Bn%3D%22\(series)%22%7D"
        try #require(try process.send(HTTPRequest.post(path).tenant(tenant)).isSuccess)
        try eventually(within: 60, "the deletion: \(process.log)", every: 0.2) {
            let pending = "select count(*) from deletions where phase <> 'done' or is_described = 0"
            return try postgres.query(pending, url: superuser(url)) == "0"
        }
    }

    static func superuser(_ url: String) -> String {
        url.replacing("//\(ThrowawayPostgres.role)@", with: "//postgres@")
    }

    /// A manual page's trimmed lines that start with any of the given words.
    static func lines(of page: String, beginning words: String...) throws -> [String] {
        try String(contentsOf: Checkout.file("docs/operation/" + page), encoding: .utf8).split(
            separator: "\n"
        )
        .map { $0.trimmingCharacters(in: .whitespaces) }.filter { line in
            words.contains { line.hasPrefix($0) }
        }
    }
}
