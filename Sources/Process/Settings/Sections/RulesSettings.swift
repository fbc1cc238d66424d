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
                Folder with rule files, `*.yml` and `*.yaml`; all queriers need the same one. Files in a subfolder \
                belong to the tenant with its name, the others to the tenant of requests without one. Hidden entries \
                are ignored. Changes take effect within some seconds. If a file has a mistake, its previous rules \
                stay in force and `engram_rules_refused_files` is above 0.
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
                How old the data is that rules see, for groups without a `query_offset`. It gives delayed samples time \
                to arrive.
                """
            ),
            ConfigurationKey(
                "rules.externalURL",
                \.ruling.externalURL,
                .optionalURL,
                for: rulers,
                default: "the address of `http.listen`, if the web interface is on",
                """
                URL under which users reach the web interface, or another page for queries; alerts have links to \
                `/graph` below it.
                """
            ),
        ] + alertKeys
}
