internal import ClusterInterface
internal import Foundation
internal import Hummingbird
internal import MetricsModel
internal import PromQL
internal import Querying

/// What clients ask a Prometheus about itself.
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
                    "`data.yaml` has `global.scrape_interval`, measured from the samples of the last minutes",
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
                "Lists the settings of queries by the names of the flags of Prometheus.",
                answer: "`data` has a text for each flag",
                flags
            ),
            route(
                "status/walreplay",
                by: [.get],
                for: .anyone,
                "Tells that queries do not wait for the replay of a log.",
                answer: "`data` as in a Prometheus that has replayed its log"
            ) { _, _ in .success(json: #"{"min":0,"max":0,"current":0}"#) },
            route(
                "features",
                by: [.get],
                for: .optionalTenants,
                "Lists the features that are on, by the names that Prometheus gives them.",
                answer: "`data` lists the features of each category with `true` or `false`"
            ) { context, _ in FeaturesJSON.answer(features(for: context.requestedTenants)) },
        ]
    }

    /// What Grafana asks for as `features`: without an entry, it sees a Prometheus whose rules cannot be edited.
    ///
    /// `ruler_config_api` stands for rules that can be edited, `federated_rules` for rules about several tenants.
    private var editingFeatures: [String] {
        guard canEditRules else { return [] }
        return ["ruler_config_api"]
            + (limits.defaults.allowsRuleFederation ? ["federated_rules"] : [])
    }

    @Sendable private func buildInformation(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        var json = JSONBuffer()
        json.raw("{\"status\":\"success\",\"data\":{\"application\":\"Engram\",\"version\":")
        json.string(version)
        json.raw(
            ",\"revision\":\"\",\"branch\":\"\",\"buildUser\":\"\",\"buildDate\":\"\",\"goVersion\":\"\""
        )
        if !editingFeatures.isEmpty {
            json.raw(",\"features\":")
            json.object(editingFeatures.map { ($0, "true") }) { $0.string($1) }
        }
        json.raw("}}")
        return json
    }

    /// Milliseconds; the default of Prometheus.
    private static let usualScrapeInterval: Int64 = 60_000

    @Sendable private func configuration(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        let found = try await querier.scrapeInterval(of: try context.tenants, at: parameters.now)
        let interval = DurationText.text(milliseconds: found ?? Self.usualScrapeInterval)
        var json = JSONBuffer()
        json.raw("{\"status\":\"success\",\"data\":{\"yaml\":")
        json.string("global:\n  scrape_interval: \(interval)\n")
        json.raw("}}")
        return json
    }

    /// Has every key of Prometheus, because some clients need them; what only Go has is 0 or empty.
    @Sendable private func runtimeInformation(
        _ context: APIContext,
        _ parameters: QueryParameterReader
    ) async throws -> JSONBuffer {
        let kept = querier.retention(of: try context.tenants)
        var json = JSONBuffer()
        json.raw("{\"status\":\"success\",\"data\":{\"startTime\":")
        json.string(Self.date(startTime))
        json.raw(",\"CWD\":\"\",\"hostname\":\"\",\"serverTime\":")
        json.string(Self.date(parameters.now))
        json.raw(",\"reloadConfigSuccess\":true,\"lastConfigTime\":")
        json.string(Self.date(startTime))
        json.raw(",\"corruptionCount\":0,\"goroutineCount\":0,\"GOMAXPROCS\":0,\"GOMEMLIMIT\":0")
        json.raw(",\"GOGC\":\"\",\"GODEBUG\":\"\",\"storageRetention\":")
        json.string(kept.map { DurationText.text(milliseconds: $0) } ?? "100y")
        json.raw("}}")
        return json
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
        var json = JSONBuffer()
        json.raw("{\"status\":\"success\",\"data\":")
        json.object(flags) { $0.string($1) }
        json.raw("}")
        return json
    }
}

extension JSONBuffer {
    /// A successful answer with data that is JSON already.
    static func success(json data: String) -> JSONBuffer {
        var json = JSONBuffer(capacity: 64 + data.utf8.count)
        json.raw("{\"status\":\"success\",\"data\":")
        json.raw(json: data)
        json.raw("}")
        return json
    }
}
