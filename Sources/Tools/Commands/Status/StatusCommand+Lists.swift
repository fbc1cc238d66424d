internal import ArgumentParser
internal import BlockInspection
internal import Foundation
internal import QueryClient

extension StatusCommand {
    /// `engram status alerts`.
    struct Alerts: ServerCommand {
        static let configuration = CommandConfiguration(
            abstract: "List the alerts that fire or are pending."
        )

        @OptionGroup var options: Options

        private struct Content: Decodable { var alerts: [Alert] }

        private struct Alert: Decodable {
            var labels: [String: String]
            var annotations: [String: String]?
            var state: String
            var activeAt: String?

            /// The alert's `summary` annotation; if it has none, its labels other than `alertname` and `severity`.
            var text: String {
                annotations?["summary"]
                    ?? labels.filter { !["alertname", "severity"].contains($0.key) }
                    .map { "\($0)=\($1)" }.sorted().joined(separator: " ")
            }
        }

        func run() async throws {
            let api = try options.server.api
            let answer = try await options.answer(of: "querier") { try await api.text("alerts") }
            if options.json { return print(answer) }
            let rows = (try api.decode(answer) as ServerAPI.Envelope<Content>).data.alerts.map {
                alert in
                [
                    alert.state, alert.labels["alertname"] ?? "", alert.labels["severity"] ?? "-",
                    alert.activeAt?.replacing(/\.\d+/, with: "") ?? "-", alert.text,
                ]
            }
            options.show(
                ["STATE", "ALERT", "SEVERITY", "TRUE SINCE", "SUMMARY"],
                rows.sorted { $0.lexicographicallyPrecedes($1) },
                otherwise: "No alert fires or is pending."
            )
        }
    }

    /// `engram status refused`.
    struct Refused: ServerCommand {
        static let configuration = CommandConfiguration(
            abstract: "List the last 100 series with refused samples, newest first.",
            discussion: "In a cluster, each distributor has a list of its own."
        )

        @OptionGroup var options: Options

        private struct Refusal: Decodable {
            var reason: String
            var series: String?
            var message: String
            var count: Int
            var lastTime: Double
        }

        func run() async throws {
            let api = try options.server.api
            let answer = try await options.answer(of: "distributor") {
                try await api.page("/api/v1/discarded")
            }
            if options.json { return print(answer) }
            let rows = (try api.decode(answer) as ServerAPI.Envelope<[Refusal]>).data.map {
                refusal in
                [
                    UTCTime.milliseconds("\(refusal.lastTime.rounded(.down))").map(UTCTime.text)
                        ?? "-",
                    "\(refusal.count)", refusal.reason, shortened(refusal.series ?? "-", to: 60),
                    shortened(refusal.message, to: 160),
                ]
            }
            options.show(
                ["LAST", "COUNT", "REASON", "SERIES", "MESSAGE"],
                rows,
                otherwise: "Nothing was refused."
            )
        }

        /// Leaves out the middle of a long text.
        private func shortened(_ text: String, to length: Int) -> String {
            text.count <= length
                ? text : text.prefix(length / 2) + "…" + text.suffix(length / 2 - 1)
        }
    }

    /// `engram status top`.
    struct Top: ServerCommand {
        static let configuration = CommandConfiguration(
            abstract: "List the 20 recent queries that took the most CPU time.",
            discussion: "In a cluster, each querier has a list of its own."
        )

        @OptionGroup var options: Options

        private struct Cost: Decodable {
            var query: String
            var count: Int
            var cpu: Double
            var longest: Double
        }

        func run() async throws {
            let api = try options.server.api
            let answer = try await options.answer(of: "querier") {
                try await api.text("status/top_queries")
            }
            if options.json { return print(answer) }
            let rows = (try api.decode(answer) as ServerAPI.Envelope<[Cost]>).data.map { cost in
                [cost.cpu, cost.longest].map { String(format: "%.3f s", $0) }
                    + [
                        "\(cost.count)",
                        cost.query.split(whereSeparator: \.isWhitespace).joined(separator: " "),
                    ]
            }
            options.show(
                ["CPU TIME", "LONGEST", "COUNT", "QUERY"],
                rows,
                otherwise: "No queries have run."
            )
        }
    }
}
