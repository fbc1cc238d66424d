internal import ClusterInterface
internal import Foundation
internal import Hummingbird
internal import JSONCoding
internal import MetricsModel
internal import PromQL
internal import Querying

/// The Prometheus status routes.
extension QueryAPI {
    var statusRoutes: [Route] {
        [
            route(
                "status/buildinfo",
                by: [.get],
                for: .anyone,
                "Tells the version of the server.",
                answer: "`data` has `application` and `version`",
                buildInformation
            ),
            route(
                "status/config",
                by: [.get],
                "Tells how often the tenant's targets are scraped.",
                answer:
                    "`data.yaml` has `global.scrape_interval`, measured from the last few minutes of samples",
                configuration
            ),
            route(
                "status/runtimeinfo",
                by: [.get],
                "Tells how far back the tenant can query.",
                answer: "`data` has `storageRetention`; `100y` stands for no limit",
                runtimeInformation
            ),
            route(
                "status/flags",
                by: [.get],
                for: .anyone,
                "Lists the query settings under the names of the equivalent Prometheus flags.",
                answer: "`data` maps each flag to its value as a string",
                flags
            ),
            route(
                "status/walreplay",
                by: [.get],
                for: .anyone,
                "Always reports the replay of the write-ahead log as finished, for clients that expect this Prometheus route.",
                answer: "`data` as in a Prometheus that has replayed its log"
            ) { _, _ in .success(["min": 0, "max": 0, "current": 0]) },
            route(
                "features",
                by: [.get],
                for: .optionalTenants,
                "Tells which features are on, by the names that Prometheus gives them.",
                answer: "`data` lists the features of each category with `true` or `false`"
            ) { context, _ in FeaturesJSON.answer(features(for: context.requestedTenants)) },
        ]
    }

    /// The `features` that are reported to Grafana.
    ///
    /// If the list is empty, Grafana treats the server as a Prometheus with read-only rules. `ruler_config_api` means
    /// that rules can be edited, and `federated_rules` that rules can query several tenants.
    private var editingFeatures: [String] {
        guard canEditRules else { return [] }
        return ["ruler_config_api"]
            + (limits.defaults.allowsRuleFederation ? ["federated_rules"] : [])
    }

    @Sendable private func buildInformation(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        .success([
            "application": "Engram", "version": version, "revision": "", "branch": "",
            "buildUser": "", "buildDate": "", "goVersion": "",
            "features": editingFeatures.isEmpty
                ? nil : JSON(members: editingFeatures.map { ($0, "true") }),
        ])
    }

    /// The default scrape interval of Prometheus, in milliseconds.
    private static let usualScrapeInterval: Int64 = 60_000

    @Sendable private func configuration(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        let found = try await querier.scrapeInterval(of: try context.tenants, at: parameters.now)
        let interval = DurationText.text(milliseconds: found ?? Self.usualScrapeInterval)
        return .success(["yaml": "global:\n  scrape_interval: \(interval)\n"])
    }

    /// Responds with the runtime information; the fields that apply only to Go programs are 0 or empty.
    ///
    /// The response has every key that Prometheus sends, because some clients need all of them.
    @Sendable private func runtimeInformation(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        let kept = querier.retention(of: try context.tenants)
        return .success([
            "startTime": Self.date(startTime), "CWD": "", "hostname": "",
            "serverTime": Self.date(parameters.now),
            "reloadConfigSuccess": true, "lastConfigTime": Self.date(startTime),
            "corruptionCount": 0, "goroutineCount": 0,
            "GOMAXPROCS": 0, "GOMEMLIMIT": 0, "GOGC": "", "GODEBUG": "",
            "storageRetention": kept.map { DurationText.text(milliseconds: $0) } ?? "100y",
        ])
    }

    private static func date(_ milliseconds: Int64) -> String {
        Date(timeIntervalSince1970: Double(milliseconds) / 1000).formatted(.iso8601)
    }

    @Sendable private func flags(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        let settings = querier.settings
        let flags = [
            ("query.lookback-delta", DurationText.text(milliseconds: settings.lookbackDelta)),
            ("query.max-concurrency", "\(settings.maximumConcurrent)"),
            ("query.max-samples", "\(settings.maximumSamples)"),
            ("query.timeout", DurationText.text(milliseconds: settings.timeout)),
        ]
        return .success(JSON(members: flags))
    }
}
