internal import ConfigurationText
package import MetricsModel
internal import Ruling

/// Settings of rules that belong neither to their evaluation nor to the sending of alerts.
package struct RulesSettings: Sendable, Equatable {
    /// The folder with rule files; empty if there is none.
    package var directory = ""
    package var externalLabels = Labels.empty

    /// The executables that evaluate rules.
    static let rulers: [Executable] = [.engram, .querier]

    static let keys =
        [
            ConfigurationKey(
                "rules.directory",
                \.rules.directory,
                .optionalPath,
                for: rulers,
                """
                Folder with rule files (`*.yml` and `*.yaml`); all queriers need the same files. Put each tenant's \
                files in a subfolder named after the tenant. Files at the top level belong to the tenant `anonymous`. \
                Hidden files and folders are ignored. Changes take effect within seconds. If a file has an error, its \
                previous rules stay in force and `engram_rules_refused_files` is above 0.
                """
            ),
            ConfigurationKey(
                "rules.evaluationInterval",
                \.ruling.evaluationInterval,
                .milliseconds(.seconds(1)...Duration.seconds(86_400)),
                for: rulers,
                "How often rule groups without an `interval` are evaluated."
            ),
            ConfigurationKey(
                "rules.queryOffset",
                \.ruling.queryOffset,
                .milliseconds(.zero...Duration.seconds(86_400)),
                for: rulers,
                """
                How far into the past rule queries are shifted, to give delayed samples time to arrive. The \
                `query_offset` of a rule group overrides this value.
                """
            ),
            ConfigurationKey(
                "rules.externalURL",
                \.ruling.externalURL,
                .optionalURL,
                for: rulers,
                default: "the address of `http.listen`, if the web interface is on",
                """
                Base URL of the links in alerts, which lead to the path `/graph` under this URL. Set it to the address \
                at which users reach Engram's web interface or another query UI.
                """
            ),
        ] + alertKeys
}
